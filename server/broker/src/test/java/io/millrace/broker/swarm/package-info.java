/// The swarm: one simulation of all features, with faults and an operator's deeds. Start at
/// [io.millrace.broker.swarm.SwarmRun].
@NullMarked
package io.millrace.broker.swarm;

import org.jspecify.annotations.NullMarked;
