/// Sends records: batches them by partition, and repeats what was lost without doubling it.
@NullMarked
package io.millrace.client.internal.produce;

import org.jspecify.annotations.NullMarked;
