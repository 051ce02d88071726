package io.millrace.listeners.net;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs unexpected failures of requests: the first of a kind with its stack trace, the others in
/// one line each. Clients repeat failed requests, and a stack trace may have a thousand lines.
final class RequestFailures {
  private static final Logger LOG = LoggerFactory.getLogger(RequestFailures.class);
  private static final int MAX_KINDS = 100;

  private final ReentrantLock lock = new ReentrantLock();

  /// The code location and exception class of each kind of failure.
  @GuardedBy("lock")
  private final Set<String> seen = new HashSet<>();

  void log(String what, Throwable failure) {
    if (markSeen(kind(failure))) {
      LOG.error("{}. This is a bug, or too little memory:", what, failure);
    } else {
      LOG.error("{}, as before: {}", what, rootOf(failure).toString());
    }
  }

  private boolean markSeen(String kind) {
    lock.lock();
    try {
      return seen.size() < MAX_KINDS && seen.add(kind);
    } finally {
      lock.unlock();
    }
  }

  private static String kind(Throwable failure) {
    Throwable root = rootOf(failure);
    StackTraceElement[] stack = root.getStackTrace();
    return root.getClass().getName() + (stack.length == 0 ? "" : " " + stack[0]);
  }

  private static Throwable rootOf(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return root;
  }
}
