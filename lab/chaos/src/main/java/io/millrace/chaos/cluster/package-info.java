/// The node processes of a run, with their disks, clocks and network.
@NullMarked
package io.millrace.chaos.cluster;

import org.jspecify.annotations.NullMarked;
