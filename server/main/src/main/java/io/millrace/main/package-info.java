/// The features of a node.
@NullMarked
package io.millrace.main;

import org.jspecify.annotations.NullMarked;
