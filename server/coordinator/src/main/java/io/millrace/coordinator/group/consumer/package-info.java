/// Groups of the consumer protocol (KIP-848): the coordinator computes the assignment. Start at
/// [ConsumerGroups].
@NullMarked
package io.millrace.coordinator.group.consumer;

import org.jspecify.annotations.NullMarked;
