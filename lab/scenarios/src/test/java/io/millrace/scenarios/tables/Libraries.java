package io.millrace.scenarios.tables;

import org.apache.avro.Schema;
import org.apache.iceberg.SchemaParser;

/// Avro and Iceberg each share a JSON parser within the JVM, which takes a lock on its first use.
/// Simulations run in parallel, and must not wait for each other there.
public final class Libraries {
  static {
    var _ = new Schema.Parser().parse("\"int\"");
    var _ = SchemaParser.fromJson("{\"type\":\"struct\",\"fields\":[]}");
  }

  private Libraries() {}

  /// Initializes this class.
  public static void prepare() {}
}
