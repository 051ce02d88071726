@NullMarked
package io.millrace.tiering.extent;

import org.jspecify.annotations.NullMarked;
