/// Client observability: events, metrics and tracing.
@NullMarked
package io.millrace.client.observe;

import org.jspecify.annotations.NullMarked;
