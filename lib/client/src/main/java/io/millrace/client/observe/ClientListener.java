package io.millrace.client.observe;

/// Receives every event of a client, including those that are not logged.
@FunctionalInterface
public interface ClientListener {
  /// Called on the thread where the event happens, possibly on several threads at once. It must
  /// return quickly and must not make blocking client calls. An exception from it is logged.
  void onEvent(ClientEvent event);
}
