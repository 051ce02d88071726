/// The dashboard and the alerts, with a real Prometheus.
@NullMarked
package io.millrace.interop.monitoring;

import org.jspecify.annotations.NullMarked;
