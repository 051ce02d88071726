/// Dispatches the records of assigned partitions to handlers, and commits their offsets.
@NullMarked
package io.millrace.client.internal.work;

import org.jspecify.annotations.NullMarked;
