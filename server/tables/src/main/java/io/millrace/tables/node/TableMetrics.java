package io.millrace.tables.node;

import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.Labels;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.protocol.message.DescribeTablesResponse.DescribedTable;
import java.io.IOException;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// The lag and the problems of tables at this broker, and their totals, which all brokers report.
record TableMetrics(Status status) implements MetricSource {
  @Override
  public void writeTo(Exposition page) throws IOException {
    // A dropped table may share its name with its successor.
    List<DescribedTable> tables =
        status.all().stream().filter(each -> !each.state().equals("dropping")).toList();
    page.gauge(
        "millrace_table_lag_seconds",
        "The longest time since a table had all records of a partition that this broker leads.");
    sample(page, tables, each -> each.lagMs() / 1e3);
    page.gauge("millrace_table_lag_offsets", "The offsets of these partitions that it lacks.");
    sample(page, tables, DescribedTable::lagOffsets);
    page.gauge("millrace_table_failing", "1 if this broker knows of a problem of a table.");
    sample(page, tables, each -> each.problem().isEmpty() ? 0 : 1);
    page.gauge("millrace_table_rows", "The rows of a table.");
    sample(page, tables, DescribedTable::rows);
    page.gauge("millrace_table_bytes", "The size of its data files.");
    sample(page, tables, DescribedTable::bytes);
    page.counter("millrace_table_bad_records_total", "Its records that could not be decoded.");
    sample(page, tables, DescribedTable::badRecords);
    page.counter(
        "millrace_table_missed_offsets_total",
        "The offsets that its topic had deleted before they were read.");
    sample(page, tables, DescribedTable::missedOffsets);
  }

  private static void sample(
      Exposition page, List<DescribedTable> tables, ToDoubleFunction<DescribedTable> value)
      throws IOException {
    for (DescribedTable table : tables) {
      page.sample(
          Labels.of("table", table.name(), "topic", table.topic()), value.applyAsDouble(table));
    }
  }
}
