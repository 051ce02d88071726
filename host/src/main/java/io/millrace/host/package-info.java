/// The five doors through which a node touches the world: [Clock], [Entropy], [Tasks], [Disk] and
/// [Net], gathered in a [Host]. Production opens them to the JDK (`io.millrace.host.jdk`), the
/// simulator to a model in which one seed replays everything.
@NullMarked
package io.millrace.host;

import org.jspecify.annotations.NullMarked;
