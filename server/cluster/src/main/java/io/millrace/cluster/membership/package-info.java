/// The membership of a node in its cluster: the id of the cluster, supported features, registration
/// and heartbeats.
@NullMarked
package io.millrace.cluster.membership;

import org.jspecify.annotations.NullMarked;
