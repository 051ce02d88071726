package io.millrace.checker;

import io.millrace.checker.Action.KeyOffset;
import io.millrace.checker.Anomaly.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Rule: the committed offset of a group is a register. A fetch returns the value of a commit that
/// had begun, and that no other commit had certainly replaced before the fetch began. A commit with
/// an unknown outcome may take effect at any time after its beginning, or never.
final class OffsetCommits implements Pass {
  private record Register(String group, int key) implements Comparable<Register> {
    @Override
    public int compareTo(Register other) {
      int order = group.compareTo(other.group);
      return order != 0 ? order : Integer.compare(key, other.key);
    }
  }

  private record Committed(Operation operation, long offset) {
    long begin() {
      return operation.invocation().index();
    }

    long end() {
      return operation.endIndex();
    }
  }

  @Override
  public List<Anomaly> find(Views views) {
    Map<Register, List<Committed>> commits = commits(views);
    List<Anomaly> found = new ArrayList<>();
    for (Operation operation : views.operations()) {
      if (operation.isOk() && operation.action() instanceof Action.FetchOffsets fetch) {
        for (KeyOffset fetched : fetch.offsets()) {
          Register register = new Register(fetch.group(), fetched.key());
          check(commits.getOrDefault(register, List.of()), operation, fetched, found);
        }
      }
    }
    return found;
  }

  private static Map<Register, List<Committed>> commits(Views views) {
    TreeMap<Register, List<Committed>> commits = new TreeMap<>();
    for (Operation operation : views.operations()) {
      if (operation.type() == Event.Type.FAIL) {
        continue;
      }
      switch (operation.action()) {
        case Action.Commit commit -> {
          for (KeyOffset one : commit.offsets()) {
            add(commits, commit.group(), one.key(), new Committed(operation, one.offset()));
          }
        }
        case Action.Work work -> {
          for (Mop mop : work.mops()) {
            if (mop instanceof Mop.SentOffset(String group, int key, long offset)) {
              add(commits, group, key, new Committed(operation, offset));
            }
          }
        }
        case Action.Assign _,
            Action.FetchOffsets _,
            Action.EndOffsets _,
            Action.Own _,
            Action.Note _ -> {}
      }
    }
    return commits;
  }

  private static void add(
      Map<Register, List<Committed>> commits, String group, int key, Committed committed) {
    commits.computeIfAbsent(new Register(group, key), _ -> new ArrayList<>()).add(committed);
  }

  private static void check(
      List<Committed> commits, Operation fetch, KeyOffset fetched, List<Anomaly> found) {
    long begin = fetch.invocation().index();
    long end = fetch.completion().orElseThrow().index();
    // Among the commits that certainly completed before the fetch began, the one that began last.
    // It has replaced all commits that completed before it began.
    Committed newest = null;
    for (Committed commit : commits) {
      if (commit.end() < begin && (newest == null || commit.begin() > newest.begin())) {
        newest = commit;
      }
    }
    if (fetched.offset() == Mop.UNKNOWN) {
      if (newest != null) {
        found.add(anomaly(Kind.STALE_COMMIT, fetched, newest, fetch, "nothing is committed"));
      }
      return;
    }
    boolean isKnown = false;
    for (Committed commit : commits) {
      if (commit.offset == fetched.offset() && commit.begin() < end) {
        isKnown = true;
        if (newest == null || commit.end() >= newest.begin()) {
          return;
        }
      }
    }
    Committed shown = newest != null ? newest : new Committed(fetch, -1);
    found.add(
        isKnown
            ? anomaly(Kind.STALE_COMMIT, fetched, shown, fetch, "a later commit was acknowledged")
            : anomaly(Kind.UNKNOWN_COMMIT, fetched, shown, fetch, "it was never committed"));
  }

  private static Anomaly anomaly(
      Kind kind, KeyOffset fetched, Committed newest, Operation fetch, String explanation) {
    List<Event> events = new ArrayList<>();
    if (newest.operation.id() != fetch.id()) {
      events.addAll(newest.operation.events());
    }
    events.addAll(fetch.events());
    return new Anomaly(
        kind,
        fetched.key(),
        List.of(fetched.offset()),
        events,
        "%d was returned as the committed offset: %s".formatted(fetched.offset(), explanation));
  }
}
