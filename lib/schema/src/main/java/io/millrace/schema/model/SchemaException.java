package io.millrace.schema.model;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Something is wrong with one schema, or with one key or value. Other records may be fine. A
/// failure of the registry as a whole is a plain `IOException`.
public class SchemaException extends IOException {
  private static final long serialVersionUID = 1;

  public SchemaException(String message) {
    super(message);
  }

  public SchemaException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /// The schema is of a type, or uses a feature, that is not supported here.
  public static final class Unsupported extends SchemaException {
    private static final long serialVersionUID = 1;

    public Unsupported(String message) {
      super(message);
    }
  }
}
