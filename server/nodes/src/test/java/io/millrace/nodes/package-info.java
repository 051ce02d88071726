@NullMarked
package io.millrace.nodes;

import org.jspecify.annotations.NullMarked;
