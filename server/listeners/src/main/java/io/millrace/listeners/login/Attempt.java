package io.millrace.listeners.login;

import io.millrace.security.sasl.ServerExchange;
import java.util.function.Supplier;

/// An authentication in progress.
///
/// @param principal may be called when the exchange has succeeded
record Attempt(ServerExchange exchange, Supplier<Principal> principal) {}
