/// Checkpoints and marker files, which tell recovery how far each log is durable.
@NullMarked
package io.millrace.storage.checkpoint;

import org.jspecify.annotations.NullMarked;
