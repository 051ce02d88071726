package io.millrace.config;

import io.millrace.security.tls.TlsSettings;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/// Where and when the keys of the OAuth issuer (JWKS) are read.
///
/// @param uri an `https`, `http` or `file` URL
/// @param tls for `https`: the `ssl.*` options of the listener's login module
/// @param refresh the interval at which the keys are read again
/// @param backoff the pause after a first failure; it doubles up to `maxBackoff`
/// @param lifetime how long the keys stay valid if they cannot be read again; empty for ever
public record KeySource(
    URI uri,
    TlsSettings tls,
    Duration refresh,
    Duration backoff,
    Duration maxBackoff,
    Optional<Duration> lifetime) {}
