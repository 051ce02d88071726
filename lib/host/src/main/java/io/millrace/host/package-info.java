/// The interfaces ("doors") through which a node reaches the outside world: [Clock], [Entropy],
/// [Tasks], [Disk], [Net] and `Http`, bundled in a [Host]. Production implements them with the JDK
/// (`io.millrace.host.jdk`), and the simulator with a model in which one seed replays everything.
@NullMarked
package io.millrace.host;

import org.jspecify.annotations.NullMarked;
