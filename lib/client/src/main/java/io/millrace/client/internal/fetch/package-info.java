/// Finds the last records of partitions.
@NullMarked
package io.millrace.client.internal.fetch;

import org.jspecify.annotations.NullMarked;
