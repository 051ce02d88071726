/// OpenTelemetry metrics: those that clients push to the broker (KIP-714), and those that the node
/// pushes to a collector.
@NullMarked
package io.millrace.observe.telemetry;

import org.jspecify.annotations.NullMarked;
