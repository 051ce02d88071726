/// Partition logs on disk, in Kafka's layout and formats: segments and their indexes, appends and
/// reads, group commit, producer state, retention and recovery.
/// [io.millrace.storage.directory.LogDirectory] is the entry point.
@NullMarked
package io.millrace.storage;

import org.jspecify.annotations.NullMarked;
