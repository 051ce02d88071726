/// The metrics of a node, in the text format of Prometheus.
@NullMarked
package io.millrace.broker.metrics;

import org.jspecify.annotations.NullMarked;
