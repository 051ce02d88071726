package io.millrace.checker;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/// Groups the writes to a key (a partition, in the checker's terms) by idempotent producer session.
final class Sessions {
  private Sessions() {}

  /// The writes of each session to the key, ordered by sequence number.
  static Collection<List<Views.Written>> of(Views.KeyView key) {
    TreeMap<Long, List<Views.Written>> sessions = new TreeMap<>();
    for (Views.Written written : key.writes()) {
      long session = written.write().session();
      if (session != Mop.UNKNOWN) {
        sessions.computeIfAbsent(session, _ -> new ArrayList<>()).add(written);
      }
    }
    sessions
        .values()
        .forEach(writes -> writes.sort(Comparator.comparingInt(w -> w.write().sequence())));
    return sessions.values();
  }
}
