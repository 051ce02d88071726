/// Runs the commands of the manual as a reader would, and compares their output with the pages.
@NullMarked
package io.millrace.manual;

import org.jspecify.annotations.NullMarked;
