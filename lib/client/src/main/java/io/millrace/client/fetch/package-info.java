/// Reads records from the leaders of partitions.
@NullMarked
package io.millrace.client.fetch;

import org.jspecify.annotations.NullMarked;
