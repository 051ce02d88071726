package io.millrace.listeners.login;

import io.millrace.config.OAuthSettings;
import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.security.sasl.LoginException;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;

/// Verifies the OAuth tokens of clients with the issuer's keys (KIP-768).
final class OAuthVerifier {
  /// Shared keys, such as those of HMAC, would let anyone who knows them forge tokens.
  private static final AlgorithmConstraints ALGORITHMS =
      new AlgorithmConstraints(
          AlgorithmConstraints.ConstraintType.PERMIT,
          AlgorithmIdentifiers.RSA_USING_SHA256,
          AlgorithmIdentifiers.RSA_USING_SHA384,
          AlgorithmIdentifiers.RSA_USING_SHA512,
          AlgorithmIdentifiers.RSA_PSS_USING_SHA256,
          AlgorithmIdentifiers.RSA_PSS_USING_SHA384,
          AlgorithmIdentifiers.RSA_PSS_USING_SHA512,
          AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256,
          AlgorithmIdentifiers.ECDSA_USING_P384_CURVE_AND_SHA384,
          AlgorithmIdentifiers.ECDSA_USING_P521_CURVE_AND_SHA512);

  private final Clock clock;
  private final OAuthSettings settings;
  private final IssuerKeys keys;

  private final ClaimReader reader;

  OAuthVerifier(Host host, OAuthSettings settings, ExternalNames names) {
    this.reader = new ClaimReader(host, settings.claims(), settings.keys().tls(), names);
    this.clock = host.clock();
    this.settings = settings;
    this.keys = new IssuerKeys(host, settings.keys());
  }

  IssuerKeys keys() {
    return keys;
  }

  /// Whether a token says that it is for this verifier.
  boolean isAddressee(String token) {
    try {
      JwtClaims unverified =
          new JwtConsumerBuilder()
              .setSkipAllValidators()
              .setSkipSignatureVerification()
              .build()
              .processToClaims(token);
      // The typed accessors print a malformed value, and a deep one overflows the stack.
      Object issuer = unverified.getClaimValue("iss");
      Object audience = unverified.getClaimValue("aud");
      List<?> audiences =
          audience instanceof List<?> list ? list : Collections.singletonList(audience);
      return settings.issuer().map(expected -> expected.equals(issuer)).orElse(true)
          && (settings.audiences().isEmpty()
              || settings.audiences().stream().anyMatch(audiences::contains));
    } catch (InvalidJwtException e) {
      return false;
    }
  }

  /// Returns the user of an access token. Throws [LoginException] if the token is invalid.
  ///
  /// @param isAtListener false over HTTP
  TokenUser verify(String token, boolean isAtListener) throws LoginException {
    JwtClaims claims = claims(token);
    try {
      if (settings.consoleClient().isPresent()
          && isIdToken(claims, settings.consoleClient().get())) {
        throw new LoginException("an ID token of the console in place of an access token");
      }
      if (settings.checksType()
          && !"Bearer"
              .equals(claims.getClaimValue(claims.hasClaim("typ") ? "typ" : "token_type"))) {
        throw new LoginException(
            "a token whose typ is not Bearer. If the issuer sets none, add oauth.check.access.token.type=false");
      }
      return user(claims, token, isAtListener);
    } catch (MalformedClaimException e) {
      throw malformed(e);
    } catch (LoginException e) {
      throw e;
    } catch (IOException e) {
      throw LoginException.temporary("the groups of a token cannot be read: " + e.getMessage());
    }
  }

  /// An ID token with several audiences names its client in `azp`. An access token of another
  /// client may have the console among its audiences, as Keycloak's do.
  private static boolean isIdToken(JwtClaims claims, String client) throws MalformedClaimException {
    List<String> audiences = claims.getAudience();
    return audiences.contains(client)
        && (audiences.size() == 1 || client.equals(claims.getClaimValue("azp")));
  }

  /// Returns the user of verified claims. See [ClaimReader#read].
  TokenUser user(JwtClaims claims, String accessToken, boolean isAtListener) throws IOException {
    try {
      return new TokenUser(
          reader.read(claims.getClaimsMap(), accessToken, isAtListener),
          claims.getExpirationTime().getValueInMillis());
    } catch (MalformedClaimException e) {
      throw malformed(e);
    }
  }

  private static LoginException malformed(MalformedClaimException cause) {
    return new LoginException("a token with a malformed claim: " + cause.getMessage());
  }

  /// Checks the signature, the times, the issuer and the audience of a token.
  JwtClaims claims(String token) throws LoginException {
    List<JsonWebKey> known = keys.current();
    try {
      return verify(token, known);
    } catch (InvalidJwtException e) {
      return verifyWithNewer(token, known, e); // its key may be a new one
    }
  }

  @SuppressWarnings("ReferenceEquality") // whether there are newer ones
  private JwtClaims verifyWithNewer(
      String token, List<JsonWebKey> known, InvalidJwtException failure) throws LoginException {
    List<JsonWebKey> newer = keys.afterMiss(known);
    if (newer.isEmpty()) {
      throw new LoginException("the keys for tokens are not known");
    }
    InvalidJwtException reason = failure;
    if (newer != known) {
      try {
        return verify(token, newer);
      } catch (InvalidJwtException again) {
        reason = again;
      }
    }
    // The library quotes the token, which may be valid elsewhere.
    String details = reason.getErrorDetails().toString();
    throw new LoginException("a token that is not valid: " + details.replace(token, "[token]"));
  }

  private JwtClaims verify(String token, List<JsonWebKey> known) throws InvalidJwtException {
    JwtConsumerBuilder builder =
        new JwtConsumerBuilder()
            .setJwsAlgorithmConstraints(ALGORITHMS)
            .setVerificationKeyResolver(new JwksVerificationKeyResolver(known))
            .setEvaluationTime(NumericDate.fromMilliseconds(clock.wallMs()))
            .setAllowedClockSkewInSeconds(settings.skewSeconds())
            .setRequireExpirationTime();
    settings.issuer().ifPresent(builder::setExpectedIssuer);
    if (settings.audiences().isEmpty()) {
      builder.setSkipDefaultAudienceValidation();
    } else {
      builder.setExpectedAudience(settings.audiences().toArray(String[]::new));
    }
    return builder.build().processToClaims(token);
  }
}
