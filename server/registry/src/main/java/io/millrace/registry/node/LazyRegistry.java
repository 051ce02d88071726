package io.millrace.registry.node;

import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Creates the registry when it is first used, so that other brokers load none of its libraries.
public final class LazyRegistry {
  private final RegistryTopic topic;
  private final RegistryService.Surroundings broker;
  private final AtomicReference<@Nullable RegistryService> service = new AtomicReference<>();

  public LazyRegistry(RegistryTopic topic, RegistryService.Surroundings broker) {
    this.topic = topic;
    this.broker = broker;
  }

  /// Whether the registry has its topic, which it gets with its first schema or setting.
  boolean isInUse() throws InterruptedException {
    return topic.isOwnedByNow(broker.metadata(), broker.latest());
  }

  /// Throws [HttpError] in a test broker that lacks the libraries.
  public RegistryService get() {
    RegistryService known = service.get();
    if (known != null) {
      return known;
    } else if (LazyRegistry.class.getResource("/io/millrace/schema/SchemaParser.class") == null) {
      throw new HttpError(
          HttpReply.UNPROCESSABLE,
          "The schema registry needs the artifact millrace-formats on the class path.");
    }
    service.compareAndSet(null, new RegistryService(topic, broker));
    return Objects.requireNonNull(service.get());
  }
}
