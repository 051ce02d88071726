/// The topology of a streams group ([Topology]), and what it needs from the topics of the cluster
/// ([ResolvedTopology]).
@NullMarked
package io.millrace.coordinator.group.streams.topology;

import org.jspecify.annotations.NullMarked;
