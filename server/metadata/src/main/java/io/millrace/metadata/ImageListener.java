package io.millrace.metadata;

/// Is notified of every new image.
@FunctionalInterface
public interface ImageListener {
  /// Called when the image has become `delta.after()`: once per group of commits, in order, by one
  /// task at a time. The commands that caused the change may have completed already, and the node
  /// may have newer images. A listener must not wait for a command.
  void onImage(ImageDelta delta);
}
