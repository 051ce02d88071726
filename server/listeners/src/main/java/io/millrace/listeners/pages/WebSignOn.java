package io.millrace.listeners.pages;

import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.http.Authenticator;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import io.millrace.http.RateLimit;
import io.millrace.http.SingleSignOn;
import io.millrace.http.Target;
import io.millrace.listeners.login.OpenIdProvider;
import io.millrace.listeners.login.Principal;
import io.millrace.listeners.metrics.WebMetrics;
import io.millrace.listeners.request.Notices;
import io.millrace.listeners.tunnel.Tunnels;
import io.millrace.security.sasl.LoginException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Single sign-on by OpenID Connect.
public final class WebSignOn implements SingleSignOn {
  private static final Logger LOG = LoggerFactory.getLogger(WebSignOn.class);

  /// Each failure may have cost the provider a request.
  private static final int FAILURES_PER_MINUTE = 100;

  private static final int MAX_LOGGED_CHARS = 1_000;

  private final OpenIdProvider provider;
  private final Clock clock;
  private final Tunnels tunnels;
  private final PendingSignIns pending;
  private final RateLimit failures;
  private final Notices notices;
  private final WebMetrics metrics;

  /// A person with the groups of one moment.
  private record Person(Principal principal, ProviderSession session, Tunnels tunnels)
      implements Authenticator.Identity {
    @Override
    public Optional<String> user() {
      return Optional.of(principal.name());
    }

    @Override
    public Set<String> groups() {
      return principal.groups();
    }

    @Override
    public boolean isValid() {
      return !session.hasEnded();
    }

    @Override
    public Person current() {
      return new Person(session.principal(), session, tunnels);
    }

    @Override
    public Authenticator.Tunnel tunnel(String address) {
      return tunnels.of(principal, address);
    }
  }

  public WebSignOn(
      Host host, int node, OpenIdProvider provider, Tunnels tunnels, WebMetrics metrics) {
    this.metrics = metrics;
    this.provider = provider;
    this.clock = host.clock();
    this.tunnels = tunnels;
    this.pending = new PendingSignIns(host, node);
    this.failures = new RateLimit(clock, FAILURES_PER_MINUTE, Duration.ofMinutes(1));
    this.notices = new Notices(clock, LOG);
  }

  @Override
  public URI console() {
    return provider.settings().console();
  }

  @Override
  public String begin(HttpRequest request, String browser) {
    String state = pending.begin(browser);
    try {
      return provider.authorizationUrl(state, pending.nonce(state), pending.challenge(state));
    } catch (IOException e) {
      throw failure(request, e);
    }
  }

  @Override
  public Authenticator.Identity finish(HttpRequest request, String browser) {
    String state = request.target().text("state", "");
    String address = request.sender().host();
    try {
      pending.check(state, browser);
      String code = code(request.target());
      if (!failures.tryAcquire(address)) {
        throw new IOException(
            "too many sign-ins from " + address + " have failed. Try again in a minute");
      }
      OpenIdProvider.Grant grant =
          provider.redeem(code, pending.verifier(state), pending.nonce(state));
      pending.finish(state);
      failures.release(address);
      Principal user = grant.user().principal();
      LOG.info(
          "{} has signed in to the console from {}, with {} groups",
          user,
          address,
          user.groups().size());
      return new Person(user, new ProviderSession(provider, clock, grant), tunnels);
    } catch (IOException e) {
      throw failure(request, e);
    }
  }

  private String code(Target answer) throws LoginException {
    String issuer = provider.settings().issuer();
    if (!answer.text("iss", issuer).equals(issuer)) {
      throw new LoginException("the answer is not from the issuer " + issuer);
    }
    String code = answer.text("code", "");
    if (code.isEmpty()) {
      throw new LoginException(
          ("the provider answers "
                  + answer.text("error", "without a code")
                  + " "
                  + answer.text("error_description", ""))
              .strip());
    }
    return code;
  }

  private HttpError failure(HttpRequest request, IOException cause) {
    metrics.noteFailedAuthentication(WebMetrics.Method.SIGN_ON);
    String reason = String.valueOf(cause.getMessage()).replaceAll("\\p{C}", " ");
    String line =
        "A sign-in from "
            + request.sender().host()
            + " has failed: "
            + reason.substring(0, Math.min(reason.length(), MAX_LOGGED_CHARS));
    notices.log(line, line);
    return new HttpError(
        cause instanceof LoginException ? HttpReply.FORBIDDEN : HttpReply.UNAVAILABLE,
        "The sign-in has failed: " + reason + ".");
  }
}
