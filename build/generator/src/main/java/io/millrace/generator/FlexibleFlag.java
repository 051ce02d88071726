package io.millrace.generator;

/// The expression for "this version is flexible" in the code that reads or writes a field.
final class FlexibleFlag {
  private FlexibleFlag() {}

  /// `true` or `false` if that is certain, otherwise the variable `flexible` of the method.
  static String of(StructSchema struct, Field field) {
    Condition condition = field.versions().flexible().within(field.versions().untagged());
    if (condition.isAlways() || condition.isNever()) {
      return condition.java();
    }
    boolean asStruct =
        field
            .versions()
            .flexible()
            .equals(struct.flexibleVersions().intersect(field.versions().all()));
    return asStruct ? "flexible" : "(" + condition.java() + ")";
  }
}
