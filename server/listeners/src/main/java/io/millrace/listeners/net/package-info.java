/// Connections: frames in, frames out, in order and within limits. No class here knows an API; the
/// handlers in `io.millrace.broker.api` do.
@NullMarked
package io.millrace.listeners.net;

import org.jspecify.annotations.NullMarked;
