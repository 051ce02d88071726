package io.millrace.tiering.bucket;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Says that a store does not answer, or refuses. Unlike a missing or damaged object, that concerns
/// all work on it, and may pass.
public final class StoreFailure extends IOException {
  private static final long serialVersionUID = 1;

  public StoreFailure(@Nullable String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
