/// The swarm: one simulation of all features, with faults and an operator's deeds. Start at
/// [io.millrace.scenarios.swarm.SwarmRun].
@NullMarked
package io.millrace.scenarios.swarm;

import org.jspecify.annotations.NullMarked;
