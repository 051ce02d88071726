package io.millrace.metadata.controller;

/// Is notified when this node becomes or stops being the active controller. Called by the task that
/// follows the metadata log, one call at a time, so it must not wait for commands.
public interface LeadershipListener {
  /// Called when this node becomes the active controller, as the leader of `epoch`.
  void onLeading(int epoch);

  /// Called when this node is no longer the active controller.
  void onNotLeading();
}
