package io.millrace.rest;

import io.millrace.client.Client;
import io.millrace.client.Topic;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.record.Format;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.Receipt;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/// Sends the records of a request, and waits until each is acknowledged by all in-sync replicas or
/// has failed.
final class Sending {
  /// A record takes some hundred bytes of heap however small it is.
  static final int MAX_RECORDS = 20_000;

  /// What became of a record.
  sealed interface Result {
    record Stored(Receipt receipt) implements Result {}

    record Failed(HttpError error) implements Result {}
  }

  private final Topic<byte[], byte[]> topic;
  private final List<CompletableFuture<Receipt>> pending = new ArrayList<>();

  Sending(Client client, TopicView topic) {
    this.topic = client.topic(topic.name(), Format.bytes(), Format.bytes());
  }

  /// Adds a record to those of a request, which are all read before the first is sent.
  static <T> void collect(List<T> records, T record) {
    if (records.size() == MAX_RECORDS) {
      throw new HttpError(
          HttpReply.TOO_LARGE,
          "The request has more than " + MAX_RECORDS + " records. Send fewer at a time.");
    }
    records.add(record);
  }

  /// The bytes of a record's key and value.
  static long size(NewRecord<byte[], byte[]> record) {
    byte[] key = record.key();
    byte[] value = record.value();
    return (key == null ? 0L : key.length) + (value == null ? 0 : value.length);
  }

  static List<Result> all(Client client, TopicView topic, List<NewRecord<byte[], byte[]>> records)
      throws InterruptedException {
    Sending sending = new Sending(client, topic);
    records.forEach(sending::send);
    return sending.await();
  }

  void send(NewRecord<byte[], byte[]> record) {
    try {
      pending.add(topic.sendAsync(record));
    } catch (ClientException | IllegalArgumentException e) {
      fail(e);
    }
  }

  /// Takes the place of a record that cannot be sent.
  void fail(Exception reason) {
    pending.add(CompletableFuture.failedFuture(reason));
  }

  /// Returns the results of the records since the last call, in their order.
  List<Result> await() throws InterruptedException {
    List<Result> results = new ArrayList<>(pending.size());
    for (CompletableFuture<Receipt> each : pending) {
      try {
        results.add(new Result.Stored(each.get()));
      } catch (ExecutionException e) {
        results.add(new Result.Failed(Failures.of(Objects.requireNonNullElse(e.getCause(), e))));
      }
    }
    pending.clear();
    return results;
  }
}
