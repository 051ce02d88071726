package io.millrace.interop;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;

/// A connector for Kafka Connect that writes the numbers below `until` to a topic. Its offset is
/// the next number.
public final class NumberConnector extends SourceConnector {
  private static final Map<String, String> SOURCE = Map.of("source", "numbers");
  private static final String NEXT = "next";

  private Map<String, String> settings = Map.of();

  @Override
  public String version() {
    return "1";
  }

  @Override
  public void start(Map<String, String> properties) {
    settings = properties;
  }

  @Override
  public Class<? extends Task> taskClass() {
    return Numbers.class;
  }

  @Override
  public List<Map<String, String>> taskConfigs(int maxTasks) {
    return List.of(settings);
  }

  @Override
  public void stop() {}

  @Override
  public ConfigDef config() {
    return new ConfigDef()
        .define("topic", ConfigDef.Type.STRING, ConfigDef.Importance.HIGH, "")
        .define("until", ConfigDef.Type.LONG, ConfigDef.Importance.HIGH, "");
  }

  /// The only task of the connector.
  public static final class Numbers extends SourceTask {
    private String topic = "";
    private long next;
    private long until;

    @Override
    public String version() {
      return "1";
    }

    @Override
    public void start(Map<String, String> properties) {
      topic = properties.getOrDefault("topic", topic);
      until = Long.parseLong(properties.getOrDefault("until", "0"));
      Map<String, Object> offset = context.offsetStorageReader().offset(SOURCE);
      next = offset != null && offset.get(NEXT) instanceof Long stored ? stored : 0;
    }

    @Override
    public List<SourceRecord> poll() throws InterruptedException {
      var records = new ArrayList<SourceRecord>();
      for (; next < until; next++) {
        records.add(
            new SourceRecord(
                SOURCE, Map.of(NEXT, next + 1), topic, Schema.STRING_SCHEMA, Long.toString(next)));
      }
      if (records.isEmpty()) {
        Thread.sleep(20);
      }
      return records;
    }

    @Override
    public void stop() {}
  }
}
