/// `millrace backup` and `millrace restore`.
@NullMarked
package io.millrace.cli.backup;

import org.jspecify.annotations.NullMarked;
