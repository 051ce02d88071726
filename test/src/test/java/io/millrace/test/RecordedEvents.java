package io.millrace.test;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.client.ClientSettings;
import io.millrace.client.observe.ClientEvent;
import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.client.observe.ClientListener;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;

/// The events of a client, for a test to wait for.
final class RecordedEvents implements ClientListener {
  private final BlockingQueue<ClientEvent> unread = new LinkedBlockingQueue<>();
  private final List<ClientEvent> all = new CopyOnWriteArrayList<>();

  ClientSettings settings(TestBroker broker) {
    return ClientSettings.of(broker.bootstrap())
        .listener(this)
        .logEvents(false)
        .discoveryInterval(Duration.ofMillis(50));
  }

  @Override
  public void onEvent(ClientEvent event) {
    all.add(event);
    unread.add(event);
  }

  /// Waits for the next event of a kind, skipping others.
  @CanIgnoreReturnValue
  ClientEvent await(Kind kind) throws InterruptedException {
    ClientEvent event = unread.take();
    while (event.kind() != kind) {
      event = unread.take();
    }
    return event;
  }

  List<ClientEvent> of(Kind kind) {
    return all.stream().filter(event -> event.kind() == kind).toList();
  }
}
