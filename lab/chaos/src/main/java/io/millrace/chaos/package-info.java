/// Runs a cluster of real processes under faults. Nodes are started the way users start them, and
/// are driven by Kafka's own clients. A nemesis kills, pauses, isolates and starves nodes. At the
/// end, the history that the clients recorded is checked.
@NullMarked
package io.millrace.chaos;

import org.jspecify.annotations.NullMarked;
