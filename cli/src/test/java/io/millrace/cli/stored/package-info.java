@NullMarked
package io.millrace.cli.stored;

import org.jspecify.annotations.NullMarked;
