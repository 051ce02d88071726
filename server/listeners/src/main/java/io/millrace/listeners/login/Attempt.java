package io.millrace.listeners.login;

import io.millrace.security.sasl.LoginException;
import io.millrace.security.sasl.ServerExchange;

/// An authentication in progress.
///
/// @param principal may be called when the exchange has succeeded
record Attempt(ServerExchange exchange, Result principal) {
  interface Result {
    Principal get() throws LoginException;
  }
}
