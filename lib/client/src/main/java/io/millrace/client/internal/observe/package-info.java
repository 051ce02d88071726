/// Reports events, and keeps the metrics of a client.
@NullMarked
package io.millrace.client.internal.observe;

import org.jspecify.annotations.NullMarked;
