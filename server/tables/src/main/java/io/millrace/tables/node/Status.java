package io.millrace.tables.node;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.table.Position;
import io.millrace.metadata.table.Tables;
import io.millrace.protocol.message.DescribeTablesResponse.DescribedTable;
import io.millrace.replication.LedPartition;
import io.millrace.tables.state.TableNames;
import io.millrace.tables.work.Progress;
import io.millrace.tables.work.TableServices;
import io.millrace.tables.work.Workers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// Describes the tables, with the lag and the problems that this broker knows of.
record Status(TableServices services, Workers workers) {
  List<DescribedTable> all() {
    ClusterImage image = services.image();
    List<DescribedTable> all = new ArrayList<>();
    TableNames.of(image).forEach((name, table) -> all.add(describe(image, name, table)));
    for (Topic topic : Workers.enabledTopics(image)) {
      if (image.tables().ofTopic(topic.id()).isEmpty()) {
        TableRecord none = TableRecord.builder().topic(topic.name()).topicId(topic.id()).build();
        all.add(describe(image, topic.name(), none));
      }
    }
    image.tables().byId().values().stream()
        .filter(table -> table.isDropped() && table.sweptMs() < 0)
        .forEach(table -> all.add(describe(image, table.topic(), table)));
    all.sort(Comparator.comparing(DescribedTable::name));
    return all;
  }

  private DescribedTable describe(ClusterImage image, String name, TableRecord table) {
    Optional<Progress> progress =
        workers.progress(table.isDropped() ? table.id() : table.topicId());
    Optional<Topic> topic = services.enabled(table.topicId()).filter(_ -> !table.isDropped());
    long lag = 0;
    long lagMs = 0;
    if (topic.isPresent() && progress.isPresent()) {
      SortedMap<Integer, Position> positions = Position.allOf(table);
      for (int index : topic.get().partitions().keySet()) {
        Optional<LedPartition> led = services.broker().partitions().find(table.topicId(), index);
        long behind =
            led.isEmpty()
                ? 0
                : progress
                    .get()
                    .lag(table, led.get(), positions.getOrDefault(index, Position.START));
        lag += behind;
        lagMs =
            behind == 0
                ? lagMs
                : Math.max(lagMs, progress.get().lagMs(index, services.clock().nanos()));
      }
    }
    return DescribedTable.builder()
        .name(name)
        .topic(table.topic())
        .topicId(table.topicId())
        .tableId(table.id())
        .state(state(image, table, topic.isPresent()))
        .metadata(table.metadata())
        .rows(table.rows())
        .files(table.files())
        .bytes(table.bytes())
        .badRecords(table.badRecords())
        .missedOffsets(table.missedOffsets())
        .lostOffsets(table.lostOffsets())
        .lagOffsets(lag)
        .lagMs(lagMs)
        .problem(
            progress
                .map(Progress::problem)
                .filter(each -> !each.isEmpty())
                .orElse(table.isDropped() ? "" : table.damage()))
        .build();
  }

  private static String state(ClusterImage image, TableRecord table, boolean isEnabled) {
    if (table.isDropped()) {
      return "dropping";
    } else if (!Tables.hasBegun(table) || !table.archive().equals(image.archive().state().id())) {
      return "starting";
    } else if (table.isCopying()) {
      return "copying";
    }
    return isEnabled ? "active" : image.topic(table.topicId()).isPresent() ? "paused" : "detached";
  }
}
