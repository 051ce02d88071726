package io.millrace.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Host;
import io.millrace.host.Store;
import io.millrace.host.Store.Entry;
import io.millrace.host.StoreAddress;
import io.millrace.host.Tasks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The contract of every store, run against a directory, the simulator and an S3 server.
@Timeout(300)
abstract class StoreContract {
  abstract Host host();

  /// The address of a store that is empty when a test begins. Each name is another store.
  abstract String address(String name);

  /// Runs `body` as a task until it has ended, and fails if any task of the host has failed.
  abstract void run(Tasks.Body body) throws Exception;

  @FunctionalInterface
  private interface Use {
    void accept(Store store) throws IOException, InterruptedException;
  }

  private Store open(String name) throws IOException {
    return host().stores().open(StoreAddress.parse(address(name)));
  }

  private void withStore(Use use) throws Exception {
    run(
        () -> {
          try (Store store = open("store")) {
            use.accept(store);
          }
        });
  }

  static ByteBuffer utf8(String text) {
    return ByteBuffer.wrap(text.getBytes(UTF_8));
  }

  static String text(Store store, String key, long position, int length)
      throws IOException, InterruptedException {
    return UTF_8.decode(store.get(key, position, length)).toString();
  }

  private static List<Entry> listAll(Store store, String prefix)
      throws IOException, InterruptedException {
    List<Entry> entries = new ArrayList<>();
    String token = "";
    do {
      Store.Page page = store.list(prefix, token);
      entries.addAll(page.entries());
      token = page.nextToken();
    } while (!token.isEmpty());
    return entries;
  }

  private static List<String> keys(Store store, String prefix)
      throws IOException, InterruptedException {
    return listAll(store, prefix).stream().map(Entry::key).sorted().toList();
  }

  @Test
  void rangesAreClippedAtTheEnd() throws Exception {
    withStore(
        store -> {
          String all = "0123456789";
          store.put("a/b", utf8(all));
          for (int position : new int[] {0, 3, 9, 10, 11}) {
            for (int length : new int[] {0, 1, 7, 10, Integer.MAX_VALUE}) {
              String rest = all.substring(Math.min(position, 10));
              assertThat(text(store, "a/b", position, length))
                  .as("%d bytes at %d", length, position)
                  .isEqualTo(rest.substring(0, Math.min(length, rest.length())));
            }
          }
          assertThat(text(store, "a/b", 1L << 40, 5)).isEmpty();
        });
  }

  @Test
  void aPutReplacesTheObjectWithTheRemainingBytes() throws Exception {
    withStore(
        store -> {
          store.put("key", utf8("a longer first version"));
          ByteBuffer content = utf8("..second..").position(2).limit(8).asReadOnlyBuffer();
          store.put("key", content);
          assertThat(content.position()).isEqualTo(2);
          assertThat(text(store, "key", 0, 100)).isEqualTo("second");
          store.put("key", utf8(""));
          assertThat(text(store, "key", 0, 100)).isEmpty();
          assertThat(listAll(store, "")).containsExactly(new Entry("key", 0));
        });
  }

  @Test
  void aLargeObjectComesBackWhole() throws Exception {
    byte[] bytes = new byte[(17 << 20) + 1];
    new Random(1).nextBytes(bytes);
    withStore(
        store -> {
          store.put("large", ByteBuffer.allocateDirect(bytes.length).put(bytes).flip());
          assertThat(store.get("large", 0, 20 << 20).mismatch(ByteBuffer.wrap(bytes)))
              .isEqualTo(-1);
          ByteBuffer middle = ByteBuffer.wrap(bytes, 7_000_001, 4 << 20);
          assertThat(store.get("large", 7_000_001, 4 << 20).mismatch(middle)).isEqualTo(-1);
        });
  }

  @Test
  void aMissingKeyIsNoSuchFile() throws Exception {
    withStore(
        store -> {
          assertThatThrownBy(() -> store.get("a", 0, 1)).isInstanceOf(NoSuchFileException.class);
          store.put("a/b", utf8("x"));
          for (String key : List.of("b", "a/c", "c/d")) {
            assertThatThrownBy(() -> store.get(key, 5, 0)).isInstanceOf(NoSuchFileException.class);
          }
        });
  }

  @Test
  void aPrefixIsTextAndStaysInsideTheStore() throws Exception {
    withStore(
        store -> {
          assertThat(keys(store, "")).isEmpty();
          try (Store neighbor = open("store2")) {
            neighbor.put("a/other", utf8("x"));
          }
          List<String> all = List.of("a-b", "a.b/c", "a/b/c", "a/bc", "ab", "b/A_1");
          for (String key : all) {
            store.put(key, utf8(key));
          }
          for (String prefix : List.of("", "a", "a/", "a/b", "a/b/", "a/b/c", "a.", "c", "c/d/")) {
            assertThat(listAll(store, prefix))
                .as("prefix '%s'", prefix)
                .containsExactlyInAnyOrderElementsOf(
                    all.stream()
                        .filter(key -> key.startsWith(prefix))
                        .map(key -> new Entry(key, key.length()))
                        .toList());
          }
        });
  }

  @Test
  void deletingIgnoresMissingKeys() throws Exception {
    withStore(
        store -> {
          store.delete(List.of("never"));
          store.put("a/b", utf8("x"));
          store.put("a/c", utf8("y"));
          store.delete(List.of());
          store.delete(List.of("a/b", "a/missing", "missing/d"));
          assertThat(keys(store, "")).containsExactly("a/c");
          assertThatThrownBy(() -> store.get("a/b", 0, 1)).isInstanceOf(NoSuchFileException.class);
        });
  }

  @Test
  void manyKeysOfSeveralWritersAreListedInPagesAndDeletedAtOnce() throws Exception {
    // These folders sort differently by name and by key.
    List<String> folders = List.of("t/a/", "t/a-b/", "t/a.c/d/", "t/b");
    List<String> all = IntStream.range(0, 1_020).mapToObj(i -> folders.get(i % 4) + i).toList();
    withStore(
        store -> {
          List<Tasks.Task> writers = new ArrayList<>();
          for (int first = 0; first < all.size(); first += 170) {
            List<String> share = all.subList(first, first + 170);
            Tasks.Body writer =
                () -> {
                  for (String key : share) {
                    store.put(key, utf8(""));
                  }
                };
            writers.add(host().tasks().start("writer", writer));
          }
          for (Tasks.Task writer : writers) {
            writer.join();
          }
          assertThat(keys(store, "t/")).isEqualTo(all.stream().sorted().toList());
          store.delete(all.subList(0, 1_000));
          assertThat(keys(store, ""))
              .containsExactlyInAnyOrderElementsOf(all.subList(1_000, 1_020));
        });
  }

  @Test
  void invalidArgumentsAreBugs() throws Exception {
    withStore(
        store -> {
          for (String key : List.of("", "/a", "a/", "a//b", "../a", "a b", "~uploads/a", "ü")) {
            assertThatIllegalArgumentException().isThrownBy(() -> store.put(key, utf8("x")));
            assertThatIllegalArgumentException().isThrownBy(() -> store.get(key, 0, 1));
            assertThatIllegalArgumentException().isThrownBy(() -> store.delete(List.of(key)));
          }
          assertThatIllegalArgumentException().isThrownBy(() -> store.list("../", ""));
          assertThatIllegalArgumentException().isThrownBy(() -> store.get("a", -1, 1));
          List<String> tooMany = IntStream.range(0, 1_001).mapToObj(String::valueOf).toList();
          assertThatIllegalArgumentException().isThrownBy(() -> store.delete(tooMany));
        });
  }

  @Test
  void anInterruptedTaskAndAClosedStoreMakeNoRequests() throws Exception {
    withStore(
        store -> {
          Thread.currentThread().interrupt();
          assertThatThrownBy(() -> store.put("a", utf8("x")))
              .isInstanceOf(InterruptedException.class);
          assertThat(keys(store, "")).isEmpty();
          store.close();
          assertThatIOException().isThrownBy(() -> keys(store, "")).withMessageContaining("closed");
        });
  }
}
