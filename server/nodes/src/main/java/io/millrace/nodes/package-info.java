/// Nodes as processes on this machine.
@NullMarked
package io.millrace.nodes;

import org.jspecify.annotations.NullMarked;
