package io.millrace.tiering.bucket;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Says that downloaded bytes are not those that were written.
public final class Damage extends IOException {
  private static final long serialVersionUID = 1;
  private static final Logger LOG = LoggerFactory.getLogger(Damage.class);
  private static final int ATTEMPTS = 3;

  /// A download that verifies its result.
  public interface Download<T> {
    T run() throws IOException, InterruptedException;
  }

  public Damage(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /// Repeats a damaged download. The fault may lie in the transfer, and callers give up on an
  /// object that is damaged in the store.
  public static <T> T retried(Download<T> download) throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return download.run();
      } catch (Damage e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
        LOG.info("Trying a download again: {}", e.getMessage());
      }
    }
  }
}
