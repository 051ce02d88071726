/// Groups and transactions: state machines ([Machine]) on one runtime ([Coordinator]) whose shards
/// persist their decisions in the partitions of an internal topic.
@NullMarked
package io.millrace.coordinator;

import org.jspecify.annotations.NullMarked;
