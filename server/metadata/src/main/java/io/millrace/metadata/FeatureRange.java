package io.millrace.metadata;

/// The levels of a feature that a node supports (KIP-584).
public record FeatureRange(short min, short max) {
  public boolean contains(short level) {
    return level >= min && level <= max;
  }

  @Override
  public String toString() {
    return min + "-" + max;
  }
}
