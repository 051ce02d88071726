package io.millrace.generator;

/// The versions of a struct in which a field has certain properties.
///
/// @param all the versions that have the field
/// @param nullable the versions in which it may be null
/// @param tagged the versions in which it is a tagged field; empty if it has no tag
/// @param flexible the versions in which its length, if it has one, is a varint
record FieldVersions(Versions all, Versions nullable, Versions tagged, Versions flexible) {
  /// The versions in which it is an ordinary field, not a tagged one.
  Versions untagged() {
    return all.without(tagged);
  }
}
