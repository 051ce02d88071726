/// The web console. Start at [Console].
@NullMarked
package io.millrace.console;

import org.jspecify.annotations.NullMarked;
