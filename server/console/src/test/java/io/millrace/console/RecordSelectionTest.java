package io.millrace.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.Client;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.record.Header;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import io.millrace.ops.offset.Partitions;
import io.millrace.ops.record.DecodedRecord;
import io.millrace.ops.record.NewestFirst;
import io.millrace.ops.record.RecordFilter;
import io.millrace.protocol.TopicPartition;
import io.millrace.test.TestBroker;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How the console selects, orders and exports records.
@Timeout(300)
final class RecordSelectionTest {
  /// The oracle is the order in which the records were sent, since their times ascend.
  @Test
  @Tag("slow")
  void pagesAreNewestFirstOverAllPartitions() throws IOException {
    long seed = new SplittableRandom().nextLong();
    SplittableRandom random = new SplittableRandom(seed);
    try (TestBroker broker = TestBroker.start()) {
      Client client = broker.client();
      client.admin().topics().create(NewTopic.of("wide").withPartitions(14));
      Instant start = Instant.now().minusSeconds(60);
      List<String> sent = IntStream.range(0, 400).mapToObj(String::valueOf).toList();
      for (String value : sent) {
        int partition = random.nextBoolean() ? 13 : random.nextInt(12);
        var _ =
            client
                .topic("wide")
                .sendAsync(
                    NewRecord.<String, String>of(null, value)
                        .withPartition(partition)
                        .withTime(start.plusMillis(Integer.parseInt(value))));
      }
      client.flush();
      for (String text : List.of("", "7")) {
        assertThat(pages(client, new RecordFilter(text, "")))
            .as("seed %d", seed)
            .isEqualTo(sent.reversed().stream().filter(value -> value.contains(text)).toList());
      }
    }
  }

  private static List<String> pages(Client client, RecordFilter filter) throws IOException {
    NewestFirst.Search search =
        new NewestFirst.Search() {
          @Override
          public boolean matches(StoredRecord<byte[], byte[]> record) {
            return filter.containsText(record);
          }

          @Override
          public void progress(long seen) {}
        };
    List<TopicPartition> partitions = Partitions.of(client.describe("wide"));
    List<String> values = new ArrayList<>();
    for (Map<TopicPartition, Long> ends = client.offsets().end(partitions); !ends.isEmpty(); ) {
      NewestFirst page =
          new NewestFirst(client, client.offsets().start(partitions), ends, 30, search);
      for (int i = 0; i < 30; i++) {
        Optional.ofNullable(page.next())
            .map(StoredRecord::value)
            .ifPresent(value -> values.add(new String(value, StandardCharsets.UTF_8)));
      }
      ends = page.rest();
    }
    return values;
  }

  @ParameterizedTest
  @CsvSource({
    "value.total >= 100, true",
    "value.total > 100.0, false",
    "value.items.name ~ PLU and header.source = web, true",
    "value.items.0.name = plum, false",
    "value.missing, false",
    "value.missing != 1, true",
    "value = null, false",
    "key = null, true"
  })
  void conditionsSelectByField(String where, boolean matches) throws IOException {
    byte[] value =
        "{\"total\":100,\"items\":[{\"name\":\"fig\"},{\"name\":\"plum\"}]}"
            .getBytes(StandardCharsets.UTF_8);
    StoredRecord<byte[], byte[]> record =
        new StoredRecord<>("t", 0, 0, 0, 0, null, value, List.of(Header.of("source", "web")));
    assertThat(new RecordFilter("", where).test(new DecodedRecord(record, null, null)))
        .isEqualTo(matches);
  }

  @Test
  void aMalformedConditionIsRefused() {
    assertThatThrownBy(() -> new RecordFilter("", "value.a = 1 or value.b = 2"))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aSpreadsheetRunsNoCell() {
    assertThat(Stream.of("=1+1", " @a", "\tb", "say \"hi\"").map(Export::cell))
        .containsExactly("\"'=1+1\"", "\"' @a\"", "\"'\tb\"", "\"say \"\"hi\"\"\"");
  }
}
