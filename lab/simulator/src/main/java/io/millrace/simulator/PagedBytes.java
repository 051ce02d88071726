package io.millrace.simulator;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The content of a file, and its durable version. They share the pages that are equal, so a page
/// that is not dirty is copied before it is changed.
final class PagedBytes {
  static final int PAGE_SIZE = 4096;
  private static final byte[] ZEROS = new byte[PAGE_SIZE];

  private final DiskBudget budget;
  private final List<byte @Nullable []> pages = new ArrayList<>();
  private final List<byte @Nullable []> durablePages = new ArrayList<>();

  /// The pages that may differ from their durable version.
  private final BitSet dirty = new BitSet();

  /// The pages that the disk cannot read until they are written again.
  private final BitSet unreadable = new BitSet();

  private long size;
  private long durableSize;

  /// The number of pages that exist. The others are holes.
  private int allocated;

  PagedBytes(DiskBudget budget) {
    this.budget = budget;
  }

  long size() {
    return size;
  }

  long allocatedBytes() {
    return (long) allocated * PAGE_SIZE;
  }

  int read(ByteBuffer target, long position) {
    return read(target, position, this::page);
  }

  /// Reads past the page cache. Linux writes dirty pages back first, but not those that it has
  /// given up.
  int readUncached(ByteBuffer target, long position) {
    return read(target, position, this::storedPage);
  }

  private byte @Nullable [] storedPage(int index) {
    if (dirty.get(index)) {
      return page(index);
    }
    return index < durablePages.size() ? durablePages.get(index) : null;
  }

  /// Drops the clean pages from the page cache.
  void evict() {
    for (int index = 0; index < pages.size(); index++) {
      if (page(index) != null) {
        pages.set(index, Objects.requireNonNullElse(storedPage(index), ZEROS));
      }
    }
  }

  void breakSector(long position) {
    unreadable.set((int) (position / PAGE_SIZE));
  }

  boolean isReadable(long position, int count) {
    int bad = unreadable.nextSetBit((int) (position / PAGE_SIZE));
    return bad < 0
        || position >= size
        || (long) bad * PAGE_SIZE >= Math.min(size, position + count);
  }

  /// Makes a random subset of the dirty pages durable, as the kernel's write-back does.
  void writeBackSome(SplittableRandom random) {
    for (int index : dirty.stream().toArray()) {
      if (index < pages.size() && random.nextBoolean()) {
        keep(index);
        dirty.clear(index);
        durableSize = Math.max(durableSize, Math.min(size, (index + 1L) * PAGE_SIZE));
      }
    }
  }

  private int read(ByteBuffer target, long position, IntFunction<byte @Nullable []> source) {
    if (!target.hasRemaining()) {
      return 0;
    }
    if (position >= size) {
      return -1;
    }
    int count = (int) Math.min(target.remaining(), size - position);
    int left = count;
    long at = position;
    while (left > 0) {
      int offset = (int) (at % PAGE_SIZE);
      int length = Math.min(left, PAGE_SIZE - offset);
      byte[] page = source.apply((int) (at / PAGE_SIZE));
      target.put(page == null ? ZEROS : page, offset, length);
      at += length;
      left -= length;
    }
    return count;
  }

  /// Writes all of `source`, or as much as there is space for.
  void write(ByteBuffer source, long position) throws IOException {
    long at = position;
    while (source.hasRemaining()) {
      int index = (int) (at / PAGE_SIZE);
      if (page(index) == null) {
        budget.requireRoomFor(PAGE_SIZE);
      }
      int offset = (int) (at % PAGE_SIZE);
      int length = Math.min(source.remaining(), PAGE_SIZE - offset);
      if (unreadable.get(index) && (offset > 0 || (length < PAGE_SIZE && at + length < size))) {
        throw new IOException("Input/output error"); // The kernel has to read the rest of the page.
      }
      source.get(writablePage(index), offset, length);
      unreadable.clear(index);
      at += length;
      size = Math.max(size, at);
    }
  }

  void truncate(long newSize) {
    if (newSize >= size) {
      return;
    }
    int keptPages = (int) Math.ceilDiv(newSize, PAGE_SIZE);
    for (int index = pages.size() - 1; index >= keptPages; index--) {
      if (pages.removeLast() != null) {
        allocated--;
        budget.release(PAGE_SIZE);
      }
      unreadable.clear(index);
      dirty.set(index);
    }
    int tail = (int) (newSize % PAGE_SIZE);
    if (tail != 0 && page(keptPages - 1) != null) {
      Arrays.fill(writablePage(keptPages - 1), tail, PAGE_SIZE, (byte) 0);
    }
    size = newSize;
  }

  /// Makes the current content durable.
  void force() {
    for (int index = dirty.nextSetBit(0); index >= 0; index = dirty.nextSetBit(index + 1)) {
      keep(index);
    }
    while (durablePages.size() > pages.size()) {
      durablePages.removeLast();
    }
    durableSize = size;
    dirty.clear();
  }

  /// Makes the whole pages from `from` to `to` durable, and none before them.
  void writeThrough(long from, long to) {
    for (int index = (int) (from / PAGE_SIZE); index < to / PAGE_SIZE; index++) {
      keep(index);
      dirty.clear(index);
    }
    durableSize = Math.max(durableSize, to);
  }

  private void keep(int index) {
    while (index >= durablePages.size()) {
      durablePages.add(null);
    }
    durablePages.set(index, page(index));
  }

  /// Forgets which pages are dirty. Their content can be read until [#revert], and is never forced.
  void forgetDirty() {
    dirty.clear();
  }

  /// Discards what is not durable. The caller recomputes the budget.
  void revert() {
    pages.clear();
    pages.addAll(durablePages);
    size = durableSize;
    dirty.clear();
    allocated = 0;
    for (byte[] page : pages) {
      if (page != null) {
        allocated++;
      }
    }
  }

  private byte @Nullable [] page(int index) {
    return index < pages.size() ? pages.get(index) : null;
  }

  private byte[] writablePage(int index) {
    byte[] page = page(index);
    if (page != null && dirty.get(index)) {
      return page;
    }
    byte[] fresh;
    if (page == null) {
      fresh = new byte[PAGE_SIZE];
      budget.take(PAGE_SIZE);
      allocated++;
    } else {
      fresh = page.clone();
    }
    while (pages.size() <= index) {
      pages.add(null);
    }
    pages.set(index, fresh);
    dirty.set(index);
    return fresh;
  }
}
