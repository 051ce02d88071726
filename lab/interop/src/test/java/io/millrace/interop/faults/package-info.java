/// Nodes that are killed, damaged, added and removed.
@NullMarked
package io.millrace.interop.faults;

import org.jspecify.annotations.NullMarked;
