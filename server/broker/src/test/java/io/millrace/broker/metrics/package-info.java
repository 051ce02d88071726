/// Metrics of the core.
@NullMarked
package io.millrace.broker.metrics;

import org.jspecify.annotations.NullMarked;
