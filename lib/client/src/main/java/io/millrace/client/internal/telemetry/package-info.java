/// Pushes a client's metrics to its cluster (KIP-714).
@NullMarked
package io.millrace.client.internal.telemetry;

import org.jspecify.annotations.NullMarked;
