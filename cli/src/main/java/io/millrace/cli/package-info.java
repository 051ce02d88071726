/// The `millrace` command. Start at [Millrace].
@NullMarked
package io.millrace.cli;

import org.jspecify.annotations.NullMarked;
