package io.millrace.checker;

import io.millrace.checker.Action.Assign;
import io.millrace.checker.Action.Commit;
import io.millrace.checker.Action.EndOffsets;
import io.millrace.checker.Action.FetchOffsets;
import io.millrace.checker.Action.KeyOffset;
import io.millrace.checker.Action.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// A random client history against a log that is correct or has one bug. Processes overlap: an
/// operation begins, takes effect in one or two steps, and completes. Some never learn their
/// outcome.
final class ModelRun {
  private static final int KEYS = 3;
  private static final int PROCESSES = 5;

  /// The bugs that the log can have.
  enum Bug {
    NONE,
    LOSES_ACKNOWLEDGED,
    APPENDS_TWICE,
    SHOWS_ABORTED,
    COMMITS_FAILED,
    POLLS_OUT_OF_ORDER,
    POLLS_WITH_GAPS,
    CONSUMER_LOSES_ITS_PLACE,
    FORGETS_COMMITTED_OFFSETS,
    END_GOES_BACK,
    CHANGES_VALUES,
    COMMITS_HALF_OF_A_TRANSACTION,
    ANSWERS_WRONG_OFFSETS,
    REORDERS_SEQUENCES,
    SKIPS_SEQUENCES
  }

  private enum State {
    OPEN,
    COMMITTED,
    ABORTED,
    MARKER
  }

  /// One offset of a log.
  private static final class Slot {
    final long value;
    State state;

    Slot(long value, State state) {
      this.value = value;
      this.state = state;
    }
  }

  /// A process and its current operation.
  private static final class Client {
    final int process;
    final long[] positions = new long[KEYS];
    final int[] sequences = new int[KEYS];
    List<Mop> wanted = List.of();
    List<Mop> done = List.of();
    List<Slot> written = List.of();
    boolean isTransactional;
    boolean isOpen;
    boolean isApplied;

    Client(int process) {
      this.process = process;
    }
  }

  private final SplittableRandom random;
  private final Bug bug;
  private final History history = new History();
  private final List<List<Slot>> logs = new ArrayList<>();
  private final TreeMap<Integer, Long> group = new TreeMap<>();
  private final List<Client> clients = new ArrayList<>();
  private long nextValue = 1000;
  private long nanos;
  private int nextProcess;

  ModelRun(long seed, Bug bug) {
    this.random = new SplittableRandom(seed);
    this.bug = bug;
    for (int key = 0; key < KEYS; key++) {
      logs.add(new ArrayList<>());
    }
    for (int i = 0; i < PROCESSES; i++) {
      clients.add(new Client(nextProcess++));
    }
  }

  History run(int steps) {
    for (int i = 0; i < steps; i++) {
      step(random.nextInt(PROCESSES));
    }
    for (int i = 0; i < PROCESSES; i++) {
      if (clients.get(i).isOpen) {
        abandon(i);
      }
    }
    for (int key = 0; key < KEYS; key++) {
      readAll(key);
    }
    return history;
  }

  private boolean strikes() {
    return random.nextInt(12) == 0;
  }

  private void step(int index) {
    Client client = clients.get(index);
    if (client.isOpen && !client.isApplied) {
      apply(client);
    } else if (client.isOpen) {
      finish(index, client);
    } else {
      switch (random.nextInt(8)) {
        case 0 -> endOffsets(client);
        case 1 -> offsets(client);
        default -> begin(client);
      }
    }
  }

  private void begin(Client client) {
    client.isTransactional = random.nextInt(3) == 0;
    boolean sends = random.nextInt(2) == 0;
    List<Mop> wanted = new ArrayList<>();
    int count = 1 + random.nextInt(3);
    for (int i = 0; i < count && (sends || client.isTransactional); i++) {
      int key = random.nextInt(KEYS);
      long session = client.isTransactional ? Mop.UNKNOWN : client.process;
      int sequence = client.isTransactional ? 0 : client.sequences[key]++;
      wanted.add(new Mop.Write(key, nextValue++, Mop.UNKNOWN, session, sequence));
    }
    client.wanted = wanted;
    client.isOpen = true;
    client.isApplied = false;
    client.done = List.of();
    client.written = List.of();
    history.invoke(nanos++, client.process, work(client, wanted));
  }

  private static Work work(Client client, List<Mop> mops) {
    return new Work(mops, client.isTransactional, true, List.of());
  }

  /// The writes reach the log; a poll happens.
  private void apply(Client client) {
    client.isApplied = true;
    List<Mop> done = new ArrayList<>();
    List<Slot> written = new ArrayList<>();
    List<Mop> wanted = client.wanted;
    if (bug == Bug.REORDERS_SEQUENCES && strikes()) {
      wanted = wanted.reversed();
    }
    for (Mop mop : wanted) {
      if (mop instanceof Mop.Write write) {
        done.add(append(client, write, written));
      }
    }
    if (wanted.isEmpty() || client.isTransactional) {
      done.addAll(poll(client, random.nextInt(KEYS)));
    }
    client.done = done;
    client.written = written;
  }

  private Mop.Write append(Client client, Mop.Write write, List<Slot> written) {
    List<Slot> log = logs.get(write.key());
    Slot slot = new Slot(write.value(), client.isTransactional ? State.OPEN : State.COMMITTED);
    long offset = log.size();
    if (bug == Bug.SKIPS_SEQUENCES && !client.isTransactional && strikes()) {
      return write;
    }
    log.add(slot);
    written.add(slot);
    if (bug == Bug.APPENDS_TWICE && !client.isTransactional && strikes()) {
      log.add(new Slot(write.value(), State.COMMITTED));
    }
    if (bug == Bug.ANSWERS_WRONG_OFFSETS && offset > 4 && strikes()) {
      offset -= 3;
    }
    return new Mop.Write(write.key(), write.value(), offset, write.session(), write.sequence());
  }

  private List<Mop> poll(Client client, int key) {
    List<Slot> log = logs.get(key);
    List<Mop> reads = new ArrayList<>();
    long position = client.positions[key];
    if (bug == Bug.CONSUMER_LOSES_ITS_PLACE && strikes()) {
      position = Math.max(0, position + random.nextInt(5) - 2);
    }
    int limit = 1 + random.nextInt(6);
    while (position < log.size()
        && log.get((int) position).state != State.OPEN
        && reads.size() < limit) {
      Slot slot = log.get((int) position);
      boolean isVisible =
          slot.state == State.COMMITTED
              || (bug == Bug.SHOWS_ABORTED && slot.state == State.ABORTED && strikes());
      if (bug == Bug.POLLS_WITH_GAPS && strikes()) {
        isVisible = false;
      }
      long value =
          bug == Bug.CHANGES_VALUES && position > 2 && strikes() ? nextValue - 2 : slot.value;
      if (isVisible) {
        reads.add(new Mop.Read(key, position, value));
      }
      position++;
    }
    if (bug == Bug.POLLS_OUT_OF_ORDER && reads.size() > 1 && strikes()) {
      reads = reads.reversed();
    }
    client.positions[key] = position;
    return reads;
  }

  private void finish(int index, Client client) {
    int outcome = random.nextInt(20);
    if (outcome == 0) {
      abandon(index);
    } else if (outcome < 3 && client.isTransactional) {
      end(client, bug == Bug.COMMITS_FAILED && strikes() ? State.COMMITTED : State.ABORTED);
      complete(client, Event.Type.FAIL);
      clients.set(index, new Client(nextProcess++)); // it restarts at its committed offset
    } else {
      end(client, State.COMMITTED);
      if (bug == Bug.LOSES_ACKNOWLEDGED && !client.written.isEmpty() && strikes()) {
        client.written.getFirst().state = State.ABORTED;
      }
      complete(client, Event.Type.OK);
    }
  }

  private void end(Client client, State state) {
    if (!client.isTransactional) {
      return;
    }
    boolean isHalf = bug == Bug.COMMITS_HALF_OF_A_TRANSACTION && strikes();
    for (Slot slot : client.written) {
      slot.state = isHalf && slot == client.written.getFirst() ? State.ABORTED : state;
    }
    for (Mop mop : client.done) {
      if (mop instanceof Mop.Write) {
        logs.get(mop.key()).add(new Slot(-1, State.MARKER));
      }
    }
  }

  private void complete(Client client, Event.Type type) {
    client.isOpen = false;
    history.complete(nanos++, client.process, type, work(client, client.done));
  }

  /// Leaves the outcome of the client's operation unknown.
  private void abandon(int index) {
    Client client = clients.get(index);
    boolean isThere = random.nextBoolean();
    if (isThere && !client.isApplied) {
      apply(client);
    }
    end(client, isThere ? State.COMMITTED : State.ABORTED);
    client.isOpen = false;
    history.complete(nanos++, client.process, Event.Type.INFO, work(client, client.wanted));
    clients.set(index, new Client(nextProcess++));
  }

  private void endOffsets(Client client) {
    int key = random.nextInt(KEYS);
    boolean isCommitted = random.nextBoolean();
    history.invoke(
        nanos++, client.process, new EndOffsets(List.of(new KeyOffset(key, -1)), isCommitted));
    List<Slot> log = logs.get(key);
    long end = 0;
    while (end < log.size() && (!isCommitted || log.get((int) end).state != State.OPEN)) {
      end++;
    }
    if (bug == Bug.END_GOES_BACK && end > 3 && strikes()) {
      end -= 3;
    }
    Action answer = new EndOffsets(List.of(new KeyOffset(key, end)), isCommitted);
    history.complete(nanos++, client.process, Event.Type.OK, answer);
  }

  private void offsets(Client client) {
    int key = random.nextInt(KEYS);
    if (random.nextBoolean()) {
      Action commit = new Commit("g", List.of(new KeyOffset(key, client.positions[key])));
      history.invoke(nanos++, client.process, commit);
      if (bug != Bug.FORGETS_COMMITTED_OFFSETS || !strikes()) {
        group.put(key, client.positions[key]);
      }
      history.complete(nanos++, client.process, Event.Type.OK, commit);
      return;
    }
    List<KeyOffset> asked = List.of(new KeyOffset(key, -1));
    history.invoke(nanos++, client.process, new FetchOffsets("g", asked));
    List<KeyOffset> answer = List.of(new KeyOffset(key, group.getOrDefault(key, -1L)));
    history.complete(nanos++, client.process, Event.Type.OK, new FetchOffsets("g", answer));
  }

  private void readAll(int key) {
    Client reader = new Client(nextProcess++);
    Action assign = new Assign(List.of(key), false, true);
    history.invoke(nanos++, reader.process, assign);
    history.complete(nanos++, reader.process, Event.Type.OK, assign);
    while (reader.positions[key] < logs.get(key).size()) {
      history.invoke(nanos++, reader.process, Work.poll());
      reader.done = poll(reader, key);
      history.complete(nanos++, reader.process, Event.Type.OK, work(reader, reader.done));
    }
  }
}
