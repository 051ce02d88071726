/// Group epochs, target assignments and reconciliation (KIP-848), for every type of group whose
/// partitions or tasks the coordinator assigns.
@NullMarked
package io.millrace.coordinator.group.membership;

import org.jspecify.annotations.NullMarked;
