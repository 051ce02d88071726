/// Log directories: their identity, their background work, and moves of logs between them.
@NullMarked
package io.millrace.storage.directory;

import org.jspecify.annotations.NullMarked;
