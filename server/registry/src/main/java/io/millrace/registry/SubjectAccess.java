package io.millrace.registry;

import io.millrace.registry.state.Subject;

/// What the sender of a call may do with subjects. A subject with an empty name stands for the
/// settings of a whole context.
public interface SubjectAccess {
  /// For a cluster without ACLs, and for a call that another node has authorized.
  SubjectAccess ALL =
      new SubjectAccess() {
        @Override
        public boolean allows(Action action, Subject subject) {
          return true;
        }

        @Override
        public void require(Action action, Subject subject) {}
      };

  /// What a call does with a subject.
  enum Action {
    READ,
    REGISTER,
    DELETE,
    CONFIGURE
  }

  /// Whether the action is allowed. Logs nothing, so it suits the filtering of lists.
  boolean allows(Action action, Subject subject);

  /// Throws `HttpError` if the action is not allowed.
  void require(Action action, Subject subject);
}
