package io.millrace.s3;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.services.s3.model.S3Error;

/// Turns the SDK's exceptions into a reason and a remedy for the operator, in one line.
final class Failures {
  private static final int MAX_QUOTED_LENGTH = 200;
  private static final String CHECK_ENDPOINT =
      "check that the endpoint is the S3 port of the store";
  private static final String CHECK_KEYS =
      "check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the profile";

  private Failures() {}

  /// @param permission what the request needs, in the terms of IAM
  static String ofRequest(Exception failure, String permission) {
    if (failure instanceof AwsServiceException response) {
      AwsErrorDetails details = response.awsErrorDetails();
      String code = Objects.requireNonNullElse(details.errorCode(), "");
      Optional<String> region =
          details.sdkHttpResponse().firstMatchingHeader("x-amz-bucket-region");
      if (region.isPresent()
          && (response.statusCode() / 100 == 3 || code.equals("AuthorizationHeaderMalformed"))) {
        return "the bucket is in another region; set region=%s in the address"
            .formatted(line(region.get()));
      }
      return ofResponse(response.statusCode(), code, details.errorMessage(), permission);
    }
    return ofTransport(failure);
  }

  /// Explains why one key of a deletion was not deleted.
  static String ofKey(S3Error error, String permission) {
    return ofResponse(200, String.valueOf(error.code()), error.message(), permission);
  }

  private static String ofResponse(
      int status, String code, @Nullable String message, String permission) {
    String seen = " (" + (status + " " + line(code)).strip() + ")";
    String said = message == null ? "" : ": " + line(message);
    String grant = "grant " + permission;
    return switch (code) {
      case "NoSuchBucket" ->
          "the bucket does not exist" + seen + "; create it, or correct its name";
      case "InvalidAccessKeyId" ->
          "the store does not know the access key" + seen + "; " + CHECK_KEYS;
      case "SignatureDoesNotMatch" -> "the secret key is wrong" + seen + "; " + CHECK_KEYS;
      case "ExpiredToken", "InvalidToken", "TokenRefreshRequired" ->
          "the session token is expired or invalid" + seen + "; renew the credentials";
      case "RequestTimeTooSkewed" ->
          "the clocks of this machine and the store differ" + seen + "; synchronize them";
      case "AuthorizationHeaderMalformed", "PermanentRedirect" ->
          "the region is wrong" + seen + said + "; set region= in the address";
      case "AccessDenied" -> "access is denied" + seen + said + "; " + grant;
      case "InvalidObjectState" ->
          "the object is archived" + seen + "; restore it, and remove the bucket's lifecycle rule";
      case "BadDigest" -> "the upload was damaged on its way" + seen + "; check the network";
      default ->
          // HttpURLConnection drops the body, and so the code, of some responses to uploads.
          switch (status) {
            case 401, 403 ->
                "access is denied" + seen + said + "; " + CHECK_KEYS + ", and " + grant;
            case 404 -> "the bucket was not found" + seen + "; create it, or " + CHECK_ENDPOINT;
            case 429, 503 ->
                "the store is throttling requests or is unavailable"
                    + seen
                    + "; if this lasts, check its load and its limits";
            default ->
                code.isEmpty() && status < 500
                    ? "the server rejected the request" + seen + "; " + CHECK_ENDPOINT
                    : "the store failed the request" + seen + said + "; check the store";
          };
    };
  }

  private static String ofTransport(Exception failure) {
    Throwable innermost = failure;
    boolean isNetwork = false;
    boolean isTls = false;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      innermost = cause;
      isNetwork |= cause instanceof IOException && !(cause instanceof ProtocolException);
      isTls |= cause instanceof SSLException;
      String text = line(cause.getMessage());
      if (cause instanceof UnknownHostException) {
        return "the host name " + text + " is unknown; check the endpoint, the region and DNS";
      }
      if (cause instanceof ConnectException
          || cause instanceof NoRouteToHostException
          || cause instanceof SocketTimeoutException) {
        return "cannot connect (" + text + "); check host and port, and that the server runs";
      }
      if (cause instanceof CertificateException
          || (cause instanceof SSLException && text.contains("PKIX"))) {
        return "the server's certificate is not trusted ("
            + text
            + "); check the host name, or name a trust store with -Djavax.net.ssl.trustStore";
      }
    }
    String text = line(Objects.requireNonNullElse(innermost.getMessage(), innermost.toString()));
    if (isTls) {
      return "TLS failed (" + text + "); check whether the endpoint is http or https";
    }
    if (text.contains("writing request body")) {
      // HttpURLConnection does not read a response once a write has failed.
      return "the connection broke during the upload; check the server and the network, and since"
          + " some stores refuse an upload in this way, "
          + CHECK_KEYS;
    }
    return isNetwork
        ? "the connection broke (" + text + "); check the endpoint, the server and the network"
        : "the response is not valid S3 (" + text + "); " + CHECK_ENDPOINT;
  }

  /// The SDK lists why each of its six sources failed. Only one that the user has set up matters.
  static String ofCredentials(RuntimeException failure) {
    String source = configuredSource();
    Matcher reason =
        Pattern.compile(
                ".*(?:\\[|, )" + source + "\\w*\\(.*?\\): (.*?)(?:, \\w+Provider\\(.*|]$)",
                Pattern.DOTALL)
            .matcher(String.valueOf(failure.getMessage()));
    return "no credentials were found"
        + (!source.isEmpty() && reason.matches() ? " (" + line(reason.group(1)) + ")" : "")
        + "; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or use a profile or a role";
  }

  private static String configuredSource() {
    if (SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE.getStringValue().isPresent()) {
      return "WebIdentity";
    }
    if (SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI.getStringValue().isPresent()
        || SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI.getStringValue().isPresent()) {
      return "Container";
    }
    String profile = ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow();
    return profile.equals("default") ? "" : "ProfileCredentials";
  }

  /// Makes text of a server or a library fit into one line of a log.
  static String line(@Nullable String text) {
    String line = Objects.requireNonNullElse(text, "").replaceAll("[\\p{C}\\p{Z}]+", " ").strip();
    return line.length() > MAX_QUOTED_LENGTH ? line.substring(0, MAX_QUOTED_LENGTH) + "..." : line;
  }
}
