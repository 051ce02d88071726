/// Commands that work with the files of a stopped broker. Start at [LogVerify].
@NullMarked
package io.millrace.cli.stored;

import org.jspecify.annotations.NullMarked;
