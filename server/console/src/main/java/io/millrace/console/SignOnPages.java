package io.millrace.console;

import io.millrace.http.Authenticator;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import io.millrace.http.SingleSignOn;
import java.util.Optional;

/// The two pages of a single sign-on. A browser navigates to them, also from other sites.
record SignOnPages(Authenticator users, Sessions sessions) {
  static final String BEGIN = "sso";
  private static final int SEE_OTHER = 303;
  private static final String FAILURE =
      """
    <!doctype html>
    <html lang="en">
    <meta charset="utf-8">
    <meta name="viewport" content="width=device-width, initial-scale=1">
    <title>Sign in – Millrace</title>
    <link rel="icon" href="../icon.svg">
    <link rel="stylesheet" href="../console.css">
    <main><div class="card sign-in"><h1>Sign in</h1>
    <p class="alarm" role="alert">REASON</p>
    <p><a href="../">Back to the console</a></p></div></main>
    """;

  static boolean has(String name) {
    return name.equals(BEGIN) || name.equals(SingleSignOn.CALLBACK);
  }

  /// A failure is a page, and never another redirect, so that a sign-in cannot loop.
  HttpReply answer(String name, HttpRequest request) {
    try {
      SingleSignOn provider =
          users
              .singleSignOn()
              .orElseThrow(
                  () ->
                      new HttpError(
                          HttpReply.NOT_FOUND,
                          "This console has no single sign-on: set console.sso.issuer."));
      // Several tabs may sign in at the same time, so a browser keeps its secret.
      Optional<String> known =
          Cookie.SIGN_ON.find(request).filter(secret -> secret.matches("[\\w-]{43}"));
      if (name.equals(BEGIN)) {
        String secret = known.orElseGet(Cookie::newSecret);
        return redirect(
            provider, provider.begin(request, secret), Cookie.SIGN_ON.header(request, secret));
      }
      return redirect(
          provider,
          provider.console().toString(),
          sessions.open(request, provider.finish(request, known.orElse(""))));
    } catch (HttpError e) {
      String reason = String.valueOf(e.getMessage()).replace("&", "&amp;").replace("<", "&lt;");
      return HttpReply.of(
          e.status(), "text/html; charset=utf-8", FAILURE.replace("REASON", reason));
    }
  }

  private static HttpReply redirect(SingleSignOn provider, String location, String cookie) {
    return HttpReply.text(SEE_OTHER, "")
        .with("Location", location)
        .with("Set-Cookie", Cookie.forAddress(provider.console(), cookie));
  }
}
