package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Client;
import io.millrace.client.Reading;
import io.millrace.client.Records;
import io.millrace.client.Topic;
import io.millrace.client.Transactions;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Reading without a group.
@MillraceTest
@Timeout(300)
final class ReadingTest {
  @Test
  void followSeesPartitionsThatAreAddedAndEndsWhenAnotherThreadClosesIt(TestBroker broker)
      throws Exception {
    try (Client client = Client.connect(new RecordedEvents().settings(broker))) {
      Records<String, String> records = client.topic("news").read().fromEnd().follow();
      broker.client().admin().topics().grow("news", 3);
      broker.client().topic("news").send(NewRecord.of("key", "new").withPartition(2));
      Iterator<StoredRecord<String, String>> each = records.iterator();
      assertThat(each.next().place()).isEqualTo("news-2@0");

      Thread closer = Thread.ofVirtual().start(records::close);
      assertThat(each.hasNext()).isFalse();
      closer.join();
    }
  }

  /// The oracle reads everything.
  @Test
  void lastCountsRecordsAndNotOffsets(TestBroker broker) throws Exception {
    Topic<String, String> news = broker.client().topic("news");
    SplittableRandom random = new SplittableRandom(1);
    try (Transactions transactions = broker.client().transactions("writer")) {
      for (int i = 0; i < 20; i++) {
        boolean aborts = random.nextBoolean();
        int count = 1 + random.nextInt(aborts ? 40 : 3);
        try {
          transactions.run(
              transaction -> {
                for (int n = 0; n < count; n++) {
                  transaction.send(news, "key", "value").join();
                }
                if (aborts) {
                  throw new IOException("abort");
                }
              });
        } catch (IOException e) {
          assertThat(aborts).isTrue();
        }
      }
      // Its first record waits until the markers before it are written.
      transactions.run(transaction -> transaction.send(news, "key", "last"));
    }
    try (Records<String, String> all = news.read().follow()) {
      Iterator<StoredRecord<String, String>> each = all.iterator();
      while (!"last".equals(each.next().value())) {}
    }
    List<Long> all = offsets(news.read());
    for (int count = 0; count <= all.size() + 1; count++) {
      assertThat(offsets(news.read().last(count)))
          .isEqualTo(all.subList(Math.max(0, all.size() - count), all.size()));
    }
    assertThat(offsets(news.read().last(Long.MAX_VALUE))).isEqualTo(all);
  }

  private static List<Long> offsets(Reading<String, String> reading) {
    List<Long> offsets = new ArrayList<>();
    reading.untilEnd().forEach(record -> offsets.add(record.offset()));
    return offsets;
  }
}
