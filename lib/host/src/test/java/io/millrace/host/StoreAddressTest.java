package io.millrace.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreAddressTest {
  @Test
  void hasTheParts() {
    assertThat(StoreAddress.parse("s3://logs/a/b?endpoint=http://minio:9000&region=eu-west-1"))
        .isEqualTo(
            new StoreAddress(
                "logs",
                "a/b",
                Optional.of(URI.create("http://minio:9000")),
                Optional.of("eu-west-1")));
    assertThat(StoreAddress.parse("file:///my%20store+1").path()).isEqualTo("/my store+1");
  }

  @ParameterizedTest
  @CsvSource({
    "s3://logs, s3://logs",
    "S3://logs/, s3://logs",
    "s3://logs/a/b/?, s3://logs/a/b",
    "s3://logs?region=auto&endpoint=HTTPS://Host/, s3://logs?endpoint=https://host&region=auto",
    "s3://logs?endpoint=http%3A%2F%2Fh%3A1%2Fs3, s3://logs?endpoint=http://h:1/s3",
    "s3://logs?endpoint=http://[::1]:9000, s3://logs?endpoint=http://[::1]:9000",
    "s3://logs?sse=AES256, s3://logs?sse=AES256",
    "s3://logs?kms=alias/logs, s3://logs?sse=aws:kms&kms=alias/logs",
    "file:/a/b/, file:/a/b",
    "file:///a/./c/../b, file:/a/b",
    "file://localhost/a, file:/a",
    "file:/a b@%25%3f, file:/a%20b@%25%3F"
  })
  void hasOneSpelling(String text, String normal) {
    assertThat(StoreAddress.parse(text)).hasToString(normal).isEqualTo(StoreAddress.parse(normal));
  }

  @ParameterizedTest
  @CsvSource({
    "'', begins with s3:// or file:",
    "/var/store, begins with s3:// or file:",
    "gs://logs, scheme 'gs'",
    "https://id:SECRET@host/logs, scheme 'https'",
    "s3://id:SECRET@logs, credentials",
    "s3://id:SECRET/x?y@logs, credentials",
    "s3://logs?secretKey=SECRET, credentials",
    "s3://logs?endpoint=http://id:SECRET@host, credentials",
    "s3://logs?endpoint=http://id:SECRET%40host, credentials",
    "s3://logs?SECRET, NAME=VALUE",
    "s3://logs?auth=SECRET, unknown parameter 'auth'",
    "s3://logs?region=a&region=b, twice",
    "s3://logs?region=, region",
    "s3://logs?sse=SECRET, must be one of AES256",
    "s3://logs?sse=AES256&kms=a, needs sse=aws:kms",
    "s3://logs?endpoint=host:9000, http://HOST:PORT",
    "s3://logs?endpoint=http://host:99999, http://HOST:PORT",
    "s3://logs?endpoint=http://host?SECRET, http://HOST:PORT",
    "s3://, bucket name",
    "s3://host:9000/logs, bucket name",
    "s3://logs/a//b, prefix",
    "s3://logs/../b, prefix",
    "file:store, absolute path",
    "file://store/a, absolute path",
    "file:/, directory of its own",
    "file:/a?region=b, no parameters",
    "file:/a%0Ab, control characters",
    "file:/100%, %25"
  })
  void refusesWithoutRepeatingSecrets(String text, String reason) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> StoreAddress.parse(text))
        .withMessageContaining(reason)
        .satisfies(e -> assertThat(e.getMessage()).doesNotContainPattern("SECRET(?!_ACCESS)"))
        .withNoCause();
  }

  @Test
  void randomTextIsRefusedInOneLineOrRoundTrips() {
    List<String> starts = List.of("s3://", "s3://b?endpoint=http://", "file:/");
    List<String> pieces =
        List.of(
            "a", "b", "/", ".", "?", "&", "region=", "%", "%25", "%20", " ", "\n", ":", "1", "#");
    Random random = new Random(1);
    int accepted = 0;
    for (int i = 0; i < 20_000; i++) {
      StringBuilder text = new StringBuilder(starts.get(random.nextInt(starts.size())));
      random.ints(random.nextInt(7), 0, pieces.size()).forEach(at -> text.append(pieces.get(at)));
      StoreAddress address;
      try {
        address = StoreAddress.parse(text.toString());
      } catch (IllegalArgumentException e) {
        assertThat(e).as("%s", text).hasMessageContaining("store").hasMessageNotContaining("\n");
        continue;
      }
      assertThat(StoreAddress.parse(address.toString())).as("%s", text).isEqualTo(address);
      accepted++;
    }
    assertThat(accepted).isGreaterThan(1_000);
  }
}
