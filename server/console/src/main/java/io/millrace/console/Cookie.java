package io.millrace.console;

import io.millrace.http.HttpRequest;
import java.net.URI;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The cookies of the console. They name no path. A browser then uses the directory of the request,
/// `api`, wherever a proxy has put that.
enum Cookie {
  SESSION("millrace-session", "Strict"),
  /// Ties a single sign-on to its browser. It has to come along from the provider's site.
  SIGN_ON("millrace-sign-on", "Lax");

  private static final String SECURE = "; Secure";

  private final String baseName;
  private final String sameSite;

  Cookie(String baseName, String sameSite) {
    this.baseName = baseName;
    this.sameSite = sameSite;
  }

  static String newSecret() {
    byte[] random = new byte[32];
    new SecureRandom().nextBytes(random);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(random);
  }

  /// The `Set-Cookie` header.
  String header(HttpRequest request, String secret) {
    boolean isEncrypted =
        request.sender().entrance().isEncrypted()
            || request.header("x-forwarded-proto").equals("https");
    return nameIn(request)
        + "="
        + secret
        + "; HttpOnly; SameSite="
        + sameSite
        + (isEncrypted ? SECURE : "");
  }

  /// Adapts a header to the console's public address, since a proxy need not say that it has ended
  /// TLS.
  static String forAddress(URI console, String header) {
    return console.getScheme().equals("https") && !header.endsWith(SECURE)
        ? header + SECURE
        : header;
  }

  Optional<String> find(HttpRequest request) {
    String prefix = nameIn(request) + "=";
    return Stream.of(request.header("cookie").split(";", -1))
        .map(String::strip)
        .filter(each -> each.startsWith(prefix))
        .map(each -> each.substring(prefix.length()))
        .findFirst();
  }

  /// Browsers share cookies among the ports of a host, where several nodes may run.
  private String nameIn(HttpRequest request) {
    Matcher port = Pattern.compile(":(\\d{1,5})$").matcher(request.header("host"));
    return baseName + (port.find() ? "-" + port.group(1) : "");
  }
}
