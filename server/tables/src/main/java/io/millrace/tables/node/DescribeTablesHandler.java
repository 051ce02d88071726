package io.millrace.tables.node;

import io.millrace.broker.BrokerServices;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeTablesRequest;
import io.millrace.protocol.message.DescribeTablesResponse;
import io.millrace.protocol.message.DescribeTablesResponse.DescribedTable;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Describes the tables of the topics that the sender may describe, with the lag at all brokers. An
/// API of Millrace's own.
record DescribeTablesHandler(BrokerServices broker, Status status)
    implements ApiHandler<DescribeTablesRequest> {
  private static final Duration LIMIT = Duration.ofSeconds(3);

  @Override
  public ApiKey api() {
    return ApiKey.DESCRIBE_TABLES;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(
        DescribeTablesResponse.builder()
            .errorCode(error.code())
            .errorMessage(error.message())
            .build());
  }

  @Override
  public Reply handle(DescribeTablesRequest request, RequestContext context) {
    List<DescribedTable> tables = new ArrayList<>(status.all());
    String name = request.name();
    tables.removeIf(
        each ->
            !(name.isEmpty() || name.equals(each.name()) || name.equals(each.topic()))
                || !context.sees().test(each.topic()));
    if (request.isLocal() || tables.isEmpty()) {
      return new Reply.Now(DescribeTablesResponse.builder().tables(tables).build());
    }
    return new Reply.Later(
        () -> {
          ClusterImage image = broker.metadata().committed();
          for (Broker other : image.brokers().values()) {
            if (other.isActive() && other.id() != broker.node().id()) {
              add(other.id(), request, tables);
            }
          }
          tables.replaceAll(each -> withLeaders(image, each));
          return DescribeTablesResponse.builder().tables(tables).build();
        });
  }

  private void add(int other, DescribeTablesRequest request, List<DescribedTable> tables)
      throws InterruptedException {
    Map<Uuid, DescribedTable> theirs = new HashMap<>();
    try {
      var response =
          (DescribeTablesResponse)
              broker
                  .peers()
                  .send(
                      other,
                      ApiKey.DESCRIBE_TABLES,
                      (short) 0,
                      request.toBuilder().isLocal(true).build(),
                      broker.node().host().clock().deadlineIn(LIMIT));
      response.tables().forEach(each -> theirs.put(key(each), each));
    } catch (IOException e) {
      tables.replaceAll(
          each ->
              with(each, "broker %d does not say its lag: %s".formatted(other, e.getMessage())));
    }
    tables.replaceAll(
        each -> {
          DescribedTable part = theirs.get(key(each));
          return part == null
              ? each
              : with(each, part.problem()).toBuilder()
                  .lagOffsets(each.lagOffsets() + part.lagOffsets())
                  .lagMs(Math.max(each.lagMs(), part.lagMs()))
                  .build();
        });
  }

  private static Uuid key(DescribedTable table) {
    return table.state().equals("dropping") ? table.tableId() : table.topicId();
  }

  private static DescribedTable withLeaders(ClusterImage image, DescribedTable table) {
    return image.topic(table.topicId()).stream()
            .filter(_ -> table.state().equals("active"))
            .map(Topic::partitions)
            .flatMap(partitions -> partitions.values().stream())
            .anyMatch(partition -> partition.leader() < 0)
        ? with(table, "a partition of its topic has no leader, so its lag is unknown")
        : table;
  }

  private static DescribedTable with(DescribedTable table, String problem) {
    return table.problem().isEmpty() ? table.toBuilder().problem(problem).build() : table;
  }
}
