package io.millrace.host.jdk;

import io.millrace.host.Deadline;
import io.millrace.host.Poller;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;

/// A selector of the JDK.
final class JdkPoller implements Poller {
  private final Selector selector;

  JdkPoller() throws IOException {
    this.selector = Selector.open();
  }

  Watch watch(SocketChannel channel, Runnable onReadable) throws IOException {
    if (channel.keyFor(selector) != null) {
      // Only a selection removes the key of the last watch. It also uses up a wake-up.
      selector.selectNow(JdkPoller::report);
      selector.wakeup();
    }
    channel.configureBlocking(false);
    return channel.register(selector, SelectionKey.OP_READ, onReadable)::cancel;
  }

  private static void report(SelectionKey key) {
    ((Runnable) key.attachment()).run();
  }

  @Override
  public void poll(Deadline deadline) throws IOException {
    if (deadline.isNever()) {
      selector.select(JdkPoller::report);
      return;
    }
    long millis = Math.ceilDiv(deadline.remainingNanos(System.nanoTime()), 1_000_000L);
    if (millis > 0) {
      selector.select(JdkPoller::report, millis);
    } else {
      selector.selectNow(JdkPoller::report);
    }
  }

  @Override
  public void wake() {
    selector.wakeup();
  }

  @Override
  public void close() throws IOException {
    selector.close();
  }
}
