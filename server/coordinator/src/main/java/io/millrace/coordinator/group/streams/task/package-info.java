/// The tasks of Kafka Streams: pure functions that divide them among members ([StickyAssignor]) and
/// move a member towards its share ([TaskReconciliation]).
@NullMarked
package io.millrace.coordinator.group.streams.task;

import org.jspecify.annotations.NullMarked;
