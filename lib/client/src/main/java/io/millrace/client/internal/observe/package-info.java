/// Reports a client's events and holds its metrics.
@NullMarked
package io.millrace.client.internal.observe;

import org.jspecify.annotations.NullMarked;
