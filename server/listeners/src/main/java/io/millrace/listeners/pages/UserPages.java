package io.millrace.listeners.pages;

import io.millrace.http.Authenticator;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import io.millrace.http.Pages;
import io.millrace.http.SingleSignOn;
import io.millrace.listeners.access.Authorizer;
import io.millrace.listeners.access.Permissions;
import io.millrace.listeners.login.Principal;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The HTTP pages of a broker that act as a user: those of its features, and those of the
/// application that runs the broker. Until the broker serves clients, they refuse every user.
public final class UserPages implements Pages, Authenticator {
  private final Set<String> featurePaths;

  private final Function<Authenticator, Pages> application;
  private final String whyAbsent;
  private final AtomicReference<@Nullable Pages> others = new AtomicReference<>();
  private volatile @Nullable Serving serving;

  private record Serving(
      WebUsers users, Map<String, UserPage> pages, Optional<Authorizer> authorizer) {}

  /// @param featurePaths the first segments of the features' paths
  /// @param application creates the pages for all other paths, at the first request for one
  public UserPages(
      Set<String> featurePaths, Function<Authenticator, Pages> application, boolean isBroker) {
    this.featurePaths = featurePaths;
    this.application = application;
    this.whyAbsent =
        isBroker
            ? "The node is starting or stopping."
            : "This node is only a controller: use the address of a broker.";
  }

  public void begin(WebUsers users, Map<String, UserPage> pages, Optional<Authorizer> authorizer) {
    serving = new Serving(users, pages, authorizer);
  }

  public void end() {
    serving = null;
  }

  private Serving serving() {
    Serving now = serving;
    if (now == null) {
      throw HttpError.temporary(HttpReply.UNAVAILABLE, whyAbsent);
    }
    return now;
  }

  @Override
  public Identity identify(HttpRequest request) throws InterruptedException {
    return serving().users.identify(request);
  }

  @Override
  public Identity signIn(HttpRequest request, String user, String password)
      throws InterruptedException {
    return serving().users.signIn(request, user, password);
  }

  @Override
  public HttpReply answer(HttpRequest request) throws IOException, InterruptedException {
    if (!featurePaths.contains(request.target().head())) {
      return Objects.requireNonNull(
              others.updateAndGet(known -> known != null ? known : application.apply(this)))
          .answer(request);
    }
    request.refuseCrossSite();
    Serving now = serving();
    UserPage page = Objects.requireNonNull(now.pages.get(request.target().head()));
    try {
      Principal user = now.users.identify(request).principal();
      Optional<Permissions> rights =
          now.authorizer.map(acls -> acls.of(user, request.sender().host()));
      return page.answer(request, rights);
    } catch (HttpError e) {
      throw page.refusal(e);
    }
  }

  @Override
  public Optional<SingleSignOn> singleSignOn() {
    return serving().users.signOn;
  }
}
