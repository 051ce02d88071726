/// A node, and the parts that it is made of.
@NullMarked
package io.millrace.cluster;

import org.jspecify.annotations.NullMarked;
