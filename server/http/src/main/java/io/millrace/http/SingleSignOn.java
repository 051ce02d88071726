package io.millrace.http;

import java.net.URI;

/// Signs people in through an identity provider. Methods throw [HttpError] with the reason of a
/// failure, which they have logged.
public interface SingleSignOn {
  /// The route under `api/` to which the provider sends the browser back.
  String CALLBACK = "sso-callback";

  /// The public address of the console, which ends with a slash.
  URI console();

  /// Returns the provider's address for a new sign-in.
  ///
  /// @param browser a secret that only this browser has, in a cookie
  String begin(HttpRequest request, String browser);

  /// Takes the provider's answer.
  ///
  /// @param browser empty if the request lacks the cookie
  Authenticator.Identity finish(HttpRequest request, String browser);
}
