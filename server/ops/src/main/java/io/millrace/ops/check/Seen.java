package io.millrace.ops.check;

import java.io.IOException;

/// Something that a cluster was asked for.
public sealed interface Seen<T> {
  /// The cluster has answered.
  record Known<T>(T value) implements Seen<T> {}

  /// The cluster has refused, or has not answered.
  record Unknown<T>(String reason) implements Seen<T> {}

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

  static <T> Seen<T> failed(String what, IOException failure) {
    return new Unknown<>("cannot describe %s (%s)".formatted(what, failure.getMessage()));
  }
}
