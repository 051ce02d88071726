package io.millrace.ops.cluster;

import java.io.IOException;
import java.util.Optional;

/// Something that a cluster was asked for.
public sealed interface Seen<T> {
  /// The cluster has answered.
  record Known<T>(T value) implements Seen<T> {}

  /// The cluster has refused, or has not answered.
  record Unknown<T>(String reason) implements Seen<T> {}

  /// The answer, if there is one.
  default Optional<T> known() {
    return this instanceof Known<T>(T value) ? Optional.of(value) : Optional.empty();
  }

  /// Why there is no answer; empty if there is one.
  default Optional<String> problem() {
    return this instanceof Unknown<T>(String reason) ? Optional.of(reason) : Optional.empty();
  }

  /// A request to a cluster.
  @FunctionalInterface
  interface Question<T> {
    T ask() throws IOException;
  }

  /// Returns the answer, or why there is none.
  ///
  /// @param what names the subject in the reason for a failure
  static <T> Seen<T> ask(String what, Question<T> question) {
    try {
      return new Known<>(question.ask());
    } catch (IOException e) {
      return failed(what, e);
    }
  }

  static <T> Seen<T> failed(String what, Exception failure) {
    return new Unknown<>("cannot describe %s (%s)".formatted(what, failure.getMessage()));
  }
}
