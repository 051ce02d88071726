package io.millrace.client.internal.observe;

import io.millrace.client.observe.ClientListener;
import io.millrace.client.observe.Tracer;
import org.jspecify.annotations.Nullable;

/// The receivers of a client's events and spans.
///
/// @param logsEvents whether events go to the `System.Logger` named `io.millrace.client`
public record Observers(
    boolean logsEvents, @Nullable ClientListener listener, @Nullable Tracer tracer) {
  public static final Observers LOG_ONLY = new Observers(true, null, null);
}
