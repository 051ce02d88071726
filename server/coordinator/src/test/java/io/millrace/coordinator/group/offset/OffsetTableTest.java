package io.millrace.coordinator.group.offset;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.Machine;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The packed offsets against a plain map.
class OffsetTableTest {
  private static final List<String> GROUPS = List.of("", "a", "a\0", "b");
  private static final List<String> TOPICS = List.of("t", "t2");
  private static final List<Uuid> IDS = List.of(Uuid.ZERO, new Uuid(1, 2), new Uuid(-3, 4));

  @Test
  void offsetsComeOutAsTheyWentIn() {
    for (long seed = 0; seed < 10L * Integer.getInteger("millrace.rounds", 1); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      OffsetTable table = new OffsetTable();
      TreeMap<OffsetTable.GroupPartition, CommittedOffset> expected = new TreeMap<>();
      int first =
          List.of(0, 240, -20, Integer.MAX_VALUE - 40, Integer.MIN_VALUE).get((int) (seed % 5));
      for (int step = 0; step < 3_000; step++) {
        var place =
            new OffsetTable.GroupPartition(
                pick(GROUPS, random), pick(TOPICS, random), first + random.nextInt(41));
        if (random.nextInt(3_000) < step) {
          remove(table, place);
          expected.remove(place);
        } else {
          OffsetCommitValue value = value(random);
          var key = CommittedOffset.key(place.groupId(), place.topic(), place.partition());
          table.apply(
              CommittedOffset.record(key, value), new Machine.Provenance(step, -1, (short) -1));
          expected.put(place, CommittedOffset.of(value, step));
        }
        assertThat(table.find(place.groupId(), place.topic(), place.partition()))
            .as("seed %d", seed)
            .isEqualTo(expected.get(place));
        if (step % 100 == 0) {
          assertThat(entries(table))
              .as("seed %d", seed)
              .containsExactlyElementsOf(expected.entrySet());
          assertThat(table.size()).isEqualTo(expected.size());
        }
      }
      expected.keySet().forEach(place -> remove(table, place));
      assertThat(table.heapBytes()).as("seed %d", seed).isZero();
    }
  }

  private static List<Map.Entry<OffsetTable.GroupPartition, CommittedOffset>> entries(
      OffsetTable table) {
    List<Map.Entry<OffsetTable.GroupPartition, CommittedOffset>> all = new ArrayList<>();
    for (String group : GROUPS) {
      table
          .of(group)
          .forEach(
              each ->
                  all.add(
                      Map.entry(
                          new OffsetTable.GroupPartition(group, each.topic(), each.partition()),
                          each.offset())));
    }
    return all;
  }

  private static void remove(OffsetTable table, OffsetTable.GroupPartition place) {
    table.apply(
        CommittedOffset.tombstone(place.groupId(), place.topic(), place.partition()),
        new Machine.Provenance(0, -1, (short) -1));
  }

  private static OffsetCommitValue value(SplittableRandom random) {
    return OffsetCommitValue.builder()
        .offset(random.nextLong())
        .leaderEpoch(random.nextInt())
        .commitTimestamp(random.nextLong())
        .metadata(random.nextInt(5) == 0 ? "m" + random.nextInt() : "")
        .expireTimestamp(random.nextInt(10) == 0 ? random.nextLong() : -1)
        .topicId(pick(IDS, random))
        .build();
  }

  private static <T> T pick(List<T> all, SplittableRandom random) {
    return all.get(random.nextInt(all.size()));
  }
}
