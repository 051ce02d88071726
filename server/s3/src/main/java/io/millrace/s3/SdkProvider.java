package io.millrace.s3;

import io.millrace.host.Store;
import io.millrace.host.StoreAddress;
import io.millrace.host.store.S3Provider;
import java.io.IOException;
import java.time.Duration;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/// Configures the client of the AWS SDK for an address.
public final class SdkProvider implements S3Provider {
  private static final Duration MAX_CONNECT_TIME = Duration.ofSeconds(10);

  /// Called through the service file.
  public SdkProvider() {}

  @Override
  public Store open(StoreAddress address, Duration timeout) throws IOException {
    Region region = region(address);
    try {
      DefaultCredentialsProvider credentials = DefaultCredentialsProvider.builder().build();
      S3ClientBuilder builder =
          S3Client.builder()
              .region(region)
              .credentialsProvider(credentials)
              .httpClientBuilder(http(timeout))
              .overrideConfiguration(config -> config.retryStrategy(AwsRetryStrategy.doNotRetry()))
              // Many stores reject the checksum trailers and the chunked encoding that they need.
              .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
              .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
              .serviceConfiguration(config -> config.chunkedEncodingEnabled(false))
              .putAuthScheme(new Md5Signing());
      address.endpoint().ifPresent(server -> builder.endpointOverride(server).forcePathStyle(true));
      return new S3Store(address, builder.build(), credentials);
    } catch (RuntimeException e) {
      throw new IOException(
          "cannot open %s: %s; check the AWS_* variables and the files in ~/.aws"
              .formatted(address, Failures.line(e.getMessage())),
          e);
    }
  }

  private static UrlConnectionHttpClient.Builder http(Duration timeout) {
    Duration half = timeout.dividedBy(2).plusMillis(1);
    return UrlConnectionHttpClient.builder()
        .connectionTimeout(half.compareTo(MAX_CONNECT_TIME) < 0 ? half : MAX_CONNECT_TIME)
        // The caller's timeout comes first. This one ends connections that the JDK is draining.
        .socketTimeout(timeout.plusSeconds(10));
  }

  private static Region region(StoreAddress address) throws IOException {
    if (address.region().isPresent()) {
      return Region.of(address.region().get());
    }
    if (address.endpoint().isPresent()) {
      // The region of an EC2 instance says nothing about another store, and most accept this one.
      return new AwsRegionProviderChain(
              new SystemSettingsRegionProvider(),
              new AwsProfileRegionProvider(),
              () -> Region.US_EAST_1)
          .getRegion();
    }
    try {
      return new DefaultAwsRegionProviderChain().getRegion();
    } catch (SdkClientException e) {
      throw new IOException(
          "cannot open %s: no region is configured; add ?region=REGION to the address, or set AWS_REGION"
              .formatted(address),
          e);
    }
  }
}
