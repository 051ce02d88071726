package io.millrace.listeners.login;

import io.millrace.config.OAuthSettings;
import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.security.sasl.LoginException;
import io.millrace.security.sasl.OAuthBearerServer;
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

  OAuthVerifier(Host host, OAuthSettings settings) {
    this.clock = host.clock();
    this.settings = settings;
    this.keys = new IssuerKeys(host, settings.keys());
  }

  IssuerKeys keys() {
    return keys;
  }

  /// Returns the identity in a token. Throws [LoginException] if the token is invalid.
  OAuthBearerServer.Verified verify(String token) throws LoginException {
    List<JsonWebKey> known = keys.current();
    try {
      return verify(token, known);
    } catch (InvalidJwtException e) {
      return verifyWithNewer(token, known, e); // its key may be a new one
    }
  }

  @SuppressWarnings("ReferenceEquality") // whether there are newer ones
  private OAuthBearerServer.Verified verifyWithNewer(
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

  private OAuthBearerServer.Verified verify(String token, List<JsonWebKey> known)
      throws InvalidJwtException, LoginException {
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
    JwtClaims claims = builder.build().processToClaims(token);
    try {
      String user = claims.getClaimValue(settings.userClaim(), String.class);
      if (user == null || user.isBlank()) {
        throw new LoginException("a token without the claim " + settings.userClaim());
      }
      return new OAuthBearerServer.Verified(
          user.trim(), claims.getExpirationTime().getValueInMillis());
    } catch (MalformedClaimException e) {
      throw new LoginException("a token with a malformed claim: " + e.getMessage());
    }
  }
}
