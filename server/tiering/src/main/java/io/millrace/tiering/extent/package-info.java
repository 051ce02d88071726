/// The format of an extent: batches as they are in the log, followed by their index.
@NullMarked
package io.millrace.tiering.extent;

import org.jspecify.annotations.NullMarked;
