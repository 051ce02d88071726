/// The share coordinator (KIP-932): the machine [ShareStateMachine] over `__share_group_state`,
/// which stores how far each share group has come in each partition.
@NullMarked
package io.millrace.coordinator.share;

import org.jspecify.annotations.NullMarked;
