package io.millrace.console;

import io.millrace.client.error.ClientException;
import io.millrace.http.Authenticator;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import io.millrace.http.Pages;
import io.millrace.rest.UserClients;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Serves the console: static files, and their data under `/api/`.
///
/// Each request for data acts as its user. Other web sites in the same browser can neither read nor
/// change anything: their requests are refused, the session cookie is not sent with them, and a
/// change must carry a header that browsers do not let other sites send.
public final class Console implements Pages {
  private static final String GUARD = "x-millrace-console";
  private static final String LINES = "application/x-ndjson; charset=utf-8";

  /// The data that may take as long as its visitor waits.
  private static final List<String> LONG_LIVED =
      List.of("records", "page", "page-at", "newest", "copy", "redrive", "dead-letters");

  /// The data for which a request holds a copy of all topics or groups.
  private static final List<String> WIDE =
      List.of(
          "overview",
          "attention",
          "names",
          "topics",
          "groups",
          "nodes",
          "lacking",
          "moves",
          "consumers");

  private static final int MAX_WIDE = 12;

  /// Any other page may list all partitions of a topic or group.
  private static final int MAX_NARROW =
      Math.clamp(Runtime.getRuntime().maxMemory() / (8 << 20), 8, 1000);

  private static final int WAIT_SECONDS = 10;

  private final Semaphore wideReads = new Semaphore(MAX_WIDE, true);
  private final Semaphore narrowReads = new Semaphore(MAX_NARROW, true);
  private final Authenticator users;
  private final UserClients clients;
  private final Sessions sessions = new Sessions(System::nanoTime);
  private final StaticFiles files = new StaticFiles();

  public Console(Authenticator users, UserClients clients) {
    this.users = users;
    this.clients = clients;
  }

  /// The routes that act as a user, as `GET /api/topics`.
  public static List<String> routes() {
    return Stream.concat(Stream.of("GET /api/export"), Data.routes()).toList();
  }

  @Override
  public HttpReply answer(HttpRequest request) throws IOException, InterruptedException {
    List<String> path = request.target().segments();
    if (path.size() != 2 || !path.getFirst().equals("api")) {
      return files.answer(request);
    }
    if (request.isReadOnly() && SignOnPages.has(path.getLast())) {
      return new SignOnPages(users, sessions).answer(path.getLast(), request);
    }
    request.refuseCrossSite();
    if (!request.isReadOnly() && !request.headers().containsKey(GUARD)) {
      throw new HttpError(HttpReply.FORBIDDEN, "A change needs the header " + GUARD + ".");
    }
    try {
      return answer(path.getLast(), request);
    } catch (HttpError e) {
      // With the challenge, the browser would show a dialog of its own.
      throw e.status() == HttpReply.UNAUTHORIZED
          ? sessions.end(request, new HttpError(e.code(), String.valueOf(e.getMessage())))
          : e;
    }
  }

  private HttpReply answer(String name, HttpRequest request)
      throws IOException, InterruptedException {
    if (!request.isReadOnly() && name.equals("sign-in")) {
      return signIn(request);
    } else if (name.equals("sign-in")) {
      return line(
          new JsonLine()
              .put(
                  "sso",
                  users
                      .singleSignOn()
                      .map(each -> each.console() + "api/" + SignOnPages.BEGIN)
                      .orElse(null)));
    } else if (!request.isReadOnly() && name.equals("sign-out")) {
      return line(new JsonLine().put("done", true)).with("Set-Cookie", sessions.close(request));
    }
    Optional<Authenticator.Identity> signedIn = sessions.find(request);
    Authenticator.Identity user = signedIn.isPresent() ? signedIn.get() : users.identify(request);
    if (name.equals("session")) {
      return line(
          new JsonLine()
              .put("user", user.user().orElse(null))
              .put("isSignedIn", signedIn.isPresent()));
    }
    Parameters given = Parameters.of(request.target());
    if (name.equals("export") && request.isReadOnly()) {
      return Export.of(given, () -> clients.lease(user, request.sender().host()));
    }
    String body = request.isReadOnly() ? "" : request.text();
    HttpReply.Content content =
        out -> {
          Lines lines = new Lines(out);
          try (UserClients.Lease lease = clients.lease(user, request.sender().host())) {
            if (request.isReadOnly()) {
              read(name, lease, given, lines);
            } else {
              Data.change(name, lease, given, body, lines);
              lines.add(new JsonLine().put("done", true));
            }
          } catch (ClientException | IllegalArgumentException | HttpError | IOException e) {
            lines.add(new JsonLine().put("error", String.valueOf(e.getMessage())));
          }
        };
    return LONG_LIVED.contains(name)
        ? HttpReply.longLived(LINES, content)
        : HttpReply.stream(LINES, content);
  }

  private void read(String name, UserClients.Lease lease, Parameters given, Lines lines)
      throws IOException, InterruptedException {
    if (LONG_LIVED.contains(name)) {
      Data.read(name, lease, given, lines); // These count as readers of records.
      return;
    }
    boolean isWide = WIDE.contains(name);
    Semaphore permits = isWide ? wideReads : narrowReads;
    if (!permits.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS)) {
      throw new IOException(
          "This node is busy with %d other pages%s. Try again."
              .formatted(isWide ? MAX_WIDE : MAX_NARROW, isWide ? " of the whole cluster" : ""));
    }
    try {
      Data.read(name, lease, given, lines);
    } finally {
      permits.release();
    }
  }

  /// The body is the user's name, a line feed and the password.
  private HttpReply signIn(HttpRequest request) throws IOException, InterruptedException {
    // Anybody may send this, so little of it is read.
    String[] parts =
        new String(request.body().stream().readNBytes(4096), StandardCharsets.UTF_8).split("\n", 2);
    Authenticator.Identity user =
        users.signIn(request, parts[0], parts.length == 2 ? parts[1] : "");
    return line(new JsonLine().put("user", parts[0]))
        .with("Set-Cookie", sessions.open(request, user));
  }

  private static HttpReply line(JsonLine line) {
    return HttpReply.of(HttpReply.OK, LINES, line + "\n");
  }
}
