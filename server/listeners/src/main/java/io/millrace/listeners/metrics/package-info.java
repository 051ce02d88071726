/// How metrics are written, and those that are recorded as requests pass.
@NullMarked
package io.millrace.listeners.metrics;

import org.jspecify.annotations.NullMarked;
