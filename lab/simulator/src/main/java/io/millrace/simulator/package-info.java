/// A simulated host: any number of nodes whose tasks all run on one thread, with a seeded scheduler
/// and simulated time, files and network. Start at [Simulation].
@NullMarked
package io.millrace.simulator;

import org.jspecify.annotations.NullMarked;
