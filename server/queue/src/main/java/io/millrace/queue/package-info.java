/// Share groups as a feature of a node.
@NullMarked
package io.millrace.queue;

import org.jspecify.annotations.NullMarked;
