package io.millrace.client.observe;

/// Receives every event of a client, also those that are not logged.
@FunctionalInterface
public interface ClientListener {
  /// Called on the thread on which the event happens, by several threads at a time. It has to
  /// return quickly, and must not wait for the client. An exception is logged.
  void onEvent(ClientEvent event);
}
