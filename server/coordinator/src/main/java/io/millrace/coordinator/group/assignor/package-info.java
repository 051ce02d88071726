/// Assignors: pure functions that divide partitions among the members of a group.
@NullMarked
package io.millrace.coordinator.group.assignor;

import org.jspecify.annotations.NullMarked;
