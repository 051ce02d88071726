/// Groups of Kafka Streams (KIP-1071): the coordinator validates their topics and assigns their
/// tasks. Start at [StreamsGroups].
@NullMarked
package io.millrace.coordinator.group.streams;

import org.jspecify.annotations.NullMarked;
