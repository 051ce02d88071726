/// A request, its handler and its reply: between the connections, which carry requests, and the
/// handlers, which know their meaning. Neither knows the other.
@NullMarked
package io.millrace.listeners.request;

import org.jspecify.annotations.NullMarked;
