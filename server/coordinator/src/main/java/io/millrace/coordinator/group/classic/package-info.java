/// Groups of the classic protocol: members join, and their leader computes the assignment. Start at
/// [ClassicGroups].
@NullMarked
package io.millrace.coordinator.group.classic;

import org.jspecify.annotations.NullMarked;
