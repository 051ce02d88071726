package io.millrace.bench.load;

import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Sends records on a [Schedule] and prints p50, p99 and p99.9 of the latency in microseconds.
///
/// Usage: `LatencyClient BOOTSTRAP TOPIC WARM-UP-SECONDS MEASURED-SECONDS`
public final class LatencyClient {
  static final int RECORDS_PER_SECOND = 3000;
  static final int RECORD_BYTES = 1024;

  private LatencyClient() {}

  public static void main(String[] args) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", args[0], "acks", "all", "linger.ms", "0");
    int warmUpCount = Integer.parseInt(args[2]) * RECORDS_PER_SECOND;
    int measuredCount = Integer.parseInt(args[3]) * RECORDS_PER_SECOND;
    long[] latencies;
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      latencies = send(producer, args[1], warmUpCount + measuredCount);
    }
    long[] measured = Arrays.copyOfRange(latencies, warmUpCount, latencies.length);
    Arrays.sort(measured);
    System.out.println(
        Percentiles.of(measured, 0.5) / 1000.0
            + " "
            + Percentiles.of(measured, 0.99) / 1000.0
            + " "
            + Percentiles.of(measured, 0.999) / 1000.0);
  }

  private static long[] send(KafkaProducer<byte[], byte[]> producer, String topic, int count) {
    var failure = new AtomicReference<Exception>();
    var acknowledged = new AtomicLong();
    var value = new byte[RECORD_BYTES];
    new SplittableRandom(1).nextBytes(value);
    producer.partitionsFor(topic);
    long[] latencies =
        Schedule.latencies(
            count,
            RECORDS_PER_SECOND,
            onEnd -> {
              var _ =
                  producer.send(
                      new ProducerRecord<>(topic, value),
                      (_, e) -> {
                        onEnd.run();
                        acknowledged.incrementAndGet();
                        if (e != null) {
                          failure.set(e);
                        }
                      });
            });
    producer.flush();
    if (failure.get() != null || acknowledged.get() != count) {
      throw new IllegalStateException("not every record was acknowledged", failure.get());
    }
    return latencies;
  }
}
