package io.millrace.schema.model;

/// One reason why a schema, the reader, cannot read the data of another, the writer.
///
/// @param place the field or type, as a path
/// @param rule a constant that scripts can match, such as `TYPE_MISMATCH`
public record Incompatibility(String place, String rule, String explanation) {
  /// A comparison stops after this many.
  public static final int MAX_REPORTED = 20;

  @Override
  public String toString() {
    return Json.excerpt(place) + ": " + explanation + " (" + rule + ")";
  }
}
