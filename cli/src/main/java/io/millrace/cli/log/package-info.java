/// A small SLF4J backend that writes one line per event to standard error. With timestamps,
/// slf4j-simple would add 30 to 40 ms to every start.
@NullMarked
package io.millrace.cli.log;

import org.jspecify.annotations.NullMarked;
