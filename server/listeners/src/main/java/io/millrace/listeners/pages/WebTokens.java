package io.millrace.listeners.pages;

import io.millrace.host.Clock;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import io.millrace.listeners.login.BearerTokens;
import io.millrace.listeners.login.TokenUser;
import io.millrace.listeners.metrics.WebMetrics;
import io.millrace.listeners.request.Notices;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.security.sasl.LoginException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes the bearer tokens (RFC 6750) of all HTTP routes of a node.
public final class WebTokens {
  private static final Logger LOG = LoggerFactory.getLogger(WebTokens.class);
  private static final String SCHEME = "bearer ";
  private static final int MAX_LOGGED_CHARS = 500;

  private final BearerTokens tokens;
  private final Notices notices;
  private final WebMetrics metrics;

  public WebTokens(BearerTokens tokens, Clock clock, WebMetrics metrics) {
    this.metrics = metrics;
    this.tokens = tokens;
    this.notices = new Notices(clock, LOG);
  }

  static boolean hasToken(HttpRequest request) {
    return request.header("authorization").regionMatches(true, 0, SCHEME, 0, SCHEME.length());
  }

  boolean isValid(TokenUser user) {
    return tokens.isValid(user);
  }

  /// Returns the user of a request that [#hasToken]. Throws [HttpError] if that is refused.
  TokenUser verify(HttpRequest request) {
    if (!tokens.isEnabled()) {
      metrics.noteFailedAuthentication(WebMetrics.Method.TOKEN);
      throw new HttpError(
              HttpReply.UNAUTHORIZED,
              "This node accepts no tokens: see "
                  + BrokerKeys.HTTP_BEARER_TOKENS
                  + ". The Authorization header must be Basic.")
          .with("WWW-Authenticate", BasicCredentials.CHALLENGE);
    }
    try {
      return tokens.verify(request.header("authorization").substring(SCHEME.length()).strip());
    } catch (LoginException e) {
      metrics.noteFailedAuthentication(WebMetrics.Method.TOKEN);
      String line =
          ("Refused a token over HTTP from " + request.sender().host() + ": " + e.getMessage())
              .replaceAll("\\p{C}", " ");
      // Times would make each line a kind of its own.
      String shown = line.substring(0, Math.min(line.length(), MAX_LOGGED_CHARS));
      notices.log(shown.replaceAll("NumericDate.*", ""), shown);
      throw e.isTemporary()
          ? HttpError.temporary(
              HttpReply.UNAVAILABLE, "The token cannot be checked now. The node's log says why.")
          : new HttpError(HttpReply.UNAUTHORIZED, "The token is refused. The node's log says why.")
              .with("WWW-Authenticate", "Bearer realm=\"millrace\", error=\"invalid_token\"");
    }
  }
}
