package io.millrace.listeners.net;

import io.millrace.host.Tasks;

/// The kind of thread for the tasks of a connection. Both tasks use the same: after a virtual
/// thread has used a socket, other threads need more system calls for it.
enum TaskKind {
  VIRTUAL,
  DEDICATED;

  Tasks.Task start(Tasks tasks, String name, Tasks.Body body) {
    return switch (this) {
      case VIRTUAL -> tasks.start(name, body);
      case DEDICATED -> tasks.startDedicated(name, body);
    };
  }
}
