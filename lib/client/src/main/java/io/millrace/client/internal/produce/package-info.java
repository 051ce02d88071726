/// Produces records: batches them by partition, and retries without creating duplicates.
@NullMarked
package io.millrace.client.internal.produce;

import org.jspecify.annotations.NullMarked;
