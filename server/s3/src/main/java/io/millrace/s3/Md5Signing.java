package io.millrace.s3;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.scheme.AwsV4AuthScheme;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.scheme.AuthScheme;
import software.amazon.awssdk.http.auth.spi.signer.AsyncSignRequest;
import software.amazon.awssdk.http.auth.spi.signer.AsyncSignedRequest;
import software.amazon.awssdk.http.auth.spi.signer.HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.http.auth.spi.signer.SignedRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.IdentityProvider;
import software.amazon.awssdk.identity.spi.IdentityProviders;
import software.amazon.awssdk.utils.Md5Utils;

/// Signature Version 4 in which the signed header `Content-MD5` protects the body, since every
/// store checks that one. Left alone, the SDK would also hash each body with SHA-256 on plain HTTP,
/// and add a CRC32 to deletions, which some stores reject.
final class Md5Signing
    implements AuthScheme<AwsCredentialsIdentity>, HttpSigner<AwsCredentialsIdentity> {
  private final AwsV4HttpSigner standard = AwsV4HttpSigner.create();

  @Override
  public String schemeId() {
    return AwsV4AuthScheme.SCHEME_ID;
  }

  @Override
  public IdentityProvider<AwsCredentialsIdentity> identityProvider(IdentityProviders providers) {
    return providers.identityProvider(AwsCredentialsIdentity.class);
  }

  @Override
  public HttpSigner<AwsCredentialsIdentity> signer() {
    return this;
  }

  @Override
  public SignedRequest sign(SignRequest<? extends AwsCredentialsIdentity> request) {
    SdkHttpRequest.Builder headers =
        request.request().toBuilder().removeHeader("x-amz-sdk-checksum-algorithm");
    if (request.payload().isPresent() && headers.firstMatchingHeader("Content-MD5").isEmpty()) {
      headers.putHeader("Content-MD5", md5(request.payload().get()));
    }
    SignedRequest signed =
        standard.sign(
            request.toBuilder()
                .request(headers.build())
                .payload(null)
                .putProperty(AwsV4HttpSigner.PAYLOAD_SIGNING_ENABLED, false)
                .putProperty(AwsV4HttpSigner.CHECKSUM_ALGORITHM, null)
                .build());
    return signed.toBuilder().payload(request.payload().orElse(null)).build();
  }

  private static String md5(ContentStreamProvider body) {
    try (InputStream bytes = body.newStream()) {
      return Base64.getEncoder().encodeToString(Md5Utils.computeMD5Hash(bytes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public CompletableFuture<AsyncSignedRequest> signAsync(
      AsyncSignRequest<? extends AwsCredentialsIdentity> request) {
    throw new UnsupportedOperationException("the client is synchronous");
  }
}
