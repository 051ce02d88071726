package io.millrace.schema;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Something is wrong with one schema, or with one key or value. Other records may be fine. A
/// failure of the registry as a whole is a plain `IOException`.
public class SchemaException extends IOException {
  private static final long serialVersionUID = 1;

  SchemaException(String message) {
    super(message);
  }

  SchemaException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /// The schema is of a kind that is not read here, such as Protobuf.
  public static final class Unsupported extends SchemaException {
    private static final long serialVersionUID = 1;

    Unsupported(String message) {
      super(message);
    }
  }
}
