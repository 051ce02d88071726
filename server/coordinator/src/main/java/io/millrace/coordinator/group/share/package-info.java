/// Share groups (KIP-932): their members, the partitions that each member fetches from, and the
/// topics for which the share coordinator has state. Start at [ShareGroups].
@NullMarked
package io.millrace.coordinator.group.share;

import org.jspecify.annotations.NullMarked;
