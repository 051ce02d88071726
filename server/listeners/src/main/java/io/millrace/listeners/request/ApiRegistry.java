package io.millrace.listeners.request;

import io.millrace.protocol.ApiMessage;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The handlers of a listener, by API.
public final class ApiRegistry {
  /// By the id of the API.
  private final @Nullable ApiHandler<?>[] handlers;

  private final Usage.Source usages;

  /// The handlers of a listener without quotas.
  public ApiRegistry(List<ApiHandler<?>> handlers) {
    this(handlers, (_, _, _, _, _) -> Usage.UNLIMITED);
  }

  public ApiRegistry(List<ApiHandler<?>> handlers, Usage.Source usages) {
    this.usages = usages;
    int highest = 0;
    for (ApiHandler<?> handler : handlers) {
      highest = Math.max(highest, handler.api().id());
    }
    this.handlers = new ApiHandler<?>[highest + 1];
    for (ApiHandler<?> handler : handlers) {
      if (this.handlers[handler.api().id()] != null) {
        throw new IllegalArgumentException("two handlers for " + handler.api());
      }
      this.handlers[handler.api().id()] = handler;
    }
  }

  public Usage.Source usages() {
    return usages;
  }

  /// The handler of the API with that id, if this listener serves it.
  @SuppressWarnings("unchecked") // a handler's requests are decoded by its own ApiKey
  public Optional<ApiHandler<ApiMessage>> find(short apiId) {
    if (apiId < 0 || apiId >= handlers.length) {
      return Optional.empty();
    }
    return Optional.ofNullable((ApiHandler<ApiMessage>) handlers[apiId]);
  }
}
