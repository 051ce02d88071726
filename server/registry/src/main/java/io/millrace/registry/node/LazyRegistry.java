package io.millrace.registry.node;

import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.Target;
import io.millrace.listeners.access.Permissions;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.registry.state.RegistryState;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Creates the registry when it is first used, so that other brokers load none of its libraries.
public final class LazyRegistry {
  private final RegistryTopic topic;
  private final RegistryService.Surroundings broker;
  private final AtomicReference<@Nullable RegistryService> service = new AtomicReference<>();
  private final CallMetrics calls = new CallMetrics();

  public LazyRegistry(RegistryTopic topic, RegistryService.Surroundings broker) {
    this.topic = topic;
    this.broker = broker;
  }

  /// Whether the registry has its topic, which it gets with its first schema or setting.
  boolean isInUse() throws InterruptedException {
    return topic.isOwnedByNow(broker.metadata(), broker.latest());
  }

  /// Handles and counts a client's call, as [RegistryService#call] does.
  HttpReply call(String method, Target target, String body, Optional<Permissions> rights)
      throws InterruptedException {
    CallMetrics.Kind kind = CallMetrics.Kind.of(method, target.segments());
    try {
      HttpReply reply = get().call(method, target, body, rights);
      calls.note(kind, reply);
      return reply;
    } catch (HttpError e) {
      calls.note(kind, e.reply());
      throw e;
    } catch (RuntimeException e) {
      calls.noteFailure(kind);
      throw e;
    }
  }

  /// Returns the state if this broker has loaded it for another purpose.
  Optional<RegistryState> loadedState() throws InterruptedException {
    RegistryService known = service.get();
    return known == null ? Optional.empty() : known.loaded();
  }

  List<MetricSource> metrics() {
    return List.of(calls, new ContentMetrics(this, broker.maxBytes()));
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
