/// The way into a client for Millrace's own tools.
@NullMarked
package io.millrace.client.internal.access;

import org.jspecify.annotations.NullMarked;
