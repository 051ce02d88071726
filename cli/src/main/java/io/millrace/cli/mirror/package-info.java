/// `millrace mirror`
@NullMarked
package io.millrace.cli.mirror;

import org.jspecify.annotations.NullMarked;
