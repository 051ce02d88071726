package io.millrace.bench.load;

import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.Topic;
import io.millrace.client.record.Format;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// Sends records with one of the two Java clients, each with its defaults.
interface RecordSender extends AutoCloseable {
  /// Sends a record. Blocks only if too many are in flight.
  ///
  /// @param onEnd receives null when the record is acknowledged, or the failure
  void send(byte[] value, Consumer<@Nullable Throwable> onEnd);

  /// Waits for all acknowledgements.
  void flush();

  @Override
  void close();

  /// Creates a new client.
  ///
  /// @param isOwn whether to use Millrace's client
  static RecordSender of(boolean isOwn, String bootstrap, String topic) {
    return isOwn ? new Own(bootstrap, topic) : new Kafkas(bootstrap, topic);
  }

  /// With Millrace's client.
  final class Own implements RecordSender {
    private final Client client;
    private final Topic<byte[], byte[]> topic;

    private Own(String bootstrap, String topic) {
      this.client = Client.connect(ClientSettings.of(bootstrap));
      this.topic = client.topic(topic, Format.bytes(), Format.bytes());
    }

    @Override
    public void send(byte[] value, Consumer<@Nullable Throwable> onEnd) {
      var _ = topic.post(null, value).whenComplete((_, failure) -> onEnd.accept(failure));
    }

    @Override
    public void flush() {
      client.flush();
    }

    @Override
    public void close() {
      client.close();
    }
  }

  /// With Kafka's client.
  final class Kafkas implements RecordSender {
    private final KafkaProducer<byte[], byte[]> producer;
    private final String topic;

    private Kafkas(String bootstrap, String topic) {
      this.producer =
          new KafkaProducer<>(
              Map.of("bootstrap.servers", bootstrap),
              new ByteArraySerializer(),
              new ByteArraySerializer());
      this.topic = topic;
    }

    @Override
    public void send(byte[] value, Consumer<@Nullable Throwable> onEnd) {
      var _ =
          producer.send(new ProducerRecord<>(topic, value), (_, failure) -> onEnd.accept(failure));
    }

    @Override
    public void flush() {
      producer.flush();
    }

    @Override
    public void close() {
      producer.close();
    }
  }
}
