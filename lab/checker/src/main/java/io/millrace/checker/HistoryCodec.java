package io.millrace.checker;

import io.millrace.checker.Action.KeyOffset;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Writes events as bytes, one after another, so that a run can record them as they happen. If the
/// writer was killed in the middle of an event, the history ends before it.
public final class HistoryCodec {
  private static final byte WORK = 1;
  private static final byte ASSIGN = 2;
  private static final byte COMMIT = 3;
  private static final byte FETCH = 4;
  private static final byte ENDS = 5;
  private static final byte NOTE = 6;
  private static final byte OWN = 7;

  private static final byte WRITE = 1;
  private static final byte READ = 2;
  private static final byte SENT = 3;

  private HistoryCodec() {}

  public static void write(Event event, DataOutput to) throws IOException {
    to.writeByte(event.type().id());
    to.writeLong(event.nanos());
    to.writeInt(event.process());
    switch (event.action()) {
      case Action.Work work -> writeWork(work, to);
      case Action.Assign assign -> {
        to.writeByte(ASSIGN);
        writeKeys(assign.keys(), to);
        to.writeBoolean(assign.isSubscribed());
        to.writeBoolean(assign.seeks());
      }
      case Action.Commit commit -> {
        to.writeByte(COMMIT);
        to.writeUTF(commit.group());
        writeOffsets(commit.offsets(), to);
      }
      case Action.FetchOffsets fetch -> {
        to.writeByte(FETCH);
        to.writeUTF(fetch.group());
        writeOffsets(fetch.offsets(), to);
      }
      case Action.EndOffsets ends -> {
        to.writeByte(ENDS);
        writeOffsets(ends.offsets(), to);
        to.writeBoolean(ends.isCommitted());
      }
      case Action.Own own -> {
        to.writeByte(OWN);
        to.writeUTF(own.group());
        to.writeUTF(own.member());
        to.writeInt(own.key());
      }
      case Action.Note note -> {
        to.writeByte(NOTE);
        to.writeUTF(note.text());
      }
    }
  }

  private static void writeWork(Action.Work work, DataOutput to) throws IOException {
    to.writeByte(WORK);
    to.writeInt(work.mops().size());
    for (Mop mop : work.mops()) {
      switch (mop) {
        case Mop.Write write -> {
          to.writeByte(WRITE);
          to.writeInt(write.key());
          to.writeLong(write.value());
          to.writeLong(write.offset());
          to.writeLong(write.session());
          to.writeInt(write.sequence());
        }
        case Mop.Read read -> {
          to.writeByte(READ);
          to.writeInt(read.key());
          to.writeLong(read.offset());
          to.writeLong(read.value());
        }
        case Mop.SentOffset sent -> {
          to.writeByte(SENT);
          to.writeUTF(sent.group());
          to.writeInt(sent.key());
          to.writeLong(sent.offset());
        }
      }
    }
    to.writeBoolean(work.isTransactional());
    to.writeBoolean(work.readsCommitted());
    writeKeys(work.rebalanced(), to);
  }

  private static void writeKeys(List<Integer> keys, DataOutput to) throws IOException {
    to.writeInt(keys.size());
    for (int key : keys) {
      to.writeInt(key);
    }
  }

  private static void writeOffsets(List<KeyOffset> offsets, DataOutput to) throws IOException {
    to.writeInt(offsets.size());
    for (KeyOffset offset : offsets) {
      to.writeInt(offset.key());
      to.writeLong(offset.offset());
    }
  }

  /// Reads all events.
  public static History read(DataInput from) throws IOException {
    History history = new History();
    try {
      while (true) {
        Event.Type type = Event.Type.forId(from.readByte());
        long nanos = from.readLong();
        int process = from.readInt();
        Action action = readAction(from);
        if (type == Event.Type.INVOKE) {
          history.invoke(nanos, process, action);
        } else if (action instanceof Action.Note note) {
          history.note(nanos, note.text());
        } else {
          history.complete(nanos, process, type, action);
        }
      }
    } catch (EOFException e) {
      return history;
    }
  }

  private static Action readAction(DataInput from) throws IOException {
    byte kind = from.readByte();
    return switch (kind) {
      case WORK -> readWork(from);
      case ASSIGN -> new Action.Assign(readKeys(from), from.readBoolean(), from.readBoolean());
      case COMMIT -> new Action.Commit(from.readUTF(), readOffsets(from));
      case FETCH -> new Action.FetchOffsets(from.readUTF(), readOffsets(from));
      case ENDS -> new Action.EndOffsets(readOffsets(from), from.readBoolean());
      case OWN -> new Action.Own(from.readUTF(), from.readUTF(), from.readInt());
      case NOTE -> new Action.Note(from.readUTF());
      default -> throw new IOException("not a history: unknown action " + kind);
    };
  }

  private static Action.Work readWork(DataInput from) throws IOException {
    List<Mop> mops = new ArrayList<>();
    for (int left = from.readInt(); left > 0; left--) {
      byte kind = from.readByte();
      mops.add(
          switch (kind) {
            case WRITE ->
                new Mop.Write(
                    from.readInt(),
                    from.readLong(),
                    from.readLong(),
                    from.readLong(),
                    from.readInt());
            case READ -> new Mop.Read(from.readInt(), from.readLong(), from.readLong());
            case SENT -> new Mop.SentOffset(from.readUTF(), from.readInt(), from.readLong());
            default -> throw new IOException("not a history: unknown step " + kind);
          });
    }
    return new Action.Work(mops, from.readBoolean(), from.readBoolean(), readKeys(from));
  }

  private static List<Integer> readKeys(DataInput from) throws IOException {
    List<Integer> keys = new ArrayList<>();
    for (int left = from.readInt(); left > 0; left--) {
      keys.add(from.readInt());
    }
    return keys;
  }

  private static List<KeyOffset> readOffsets(DataInput from) throws IOException {
    List<KeyOffset> offsets = new ArrayList<>();
    for (int left = from.readInt(); left > 0; left--) {
      offsets.add(new KeyOffset(from.readInt(), from.readLong()));
    }
    return offsets;
  }
}
