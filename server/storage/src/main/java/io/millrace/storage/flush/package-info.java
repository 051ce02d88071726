/// Group commit: the flusher of a directory, and its journal.
@NullMarked
package io.millrace.storage.flush;

import org.jspecify.annotations.NullMarked;
