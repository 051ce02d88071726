package io.millrace.s3;

import static io.millrace.bucket.FaultyProxy.Direction.REQUESTS;
import static io.millrace.bucket.FaultyProxy.Direction.RESPONSES;
import static io.millrace.s3.StoreContract.text;
import static io.millrace.s3.StoreContract.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.bucket.FaultyProxy;
import io.millrace.bucket.S3Server;
import io.millrace.host.Store;
import io.millrace.host.StoreAddress;
import io.millrace.host.jdk.JdkHost;
import io.millrace.nodes.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The S3 store with wrong settings, a bad network and odd servers.
@ExtendWith(SharedServer.class)
@Timeout(300)
@Tag("slow")
class S3FaultsTest {
  private static final ByteBuffer LARGE = ByteBuffer.allocate(12 << 20).asReadOnlyBuffer();
  private static final String ETAG = "ETag: \"1\"";

  private final Properties before = (Properties) System.getProperties().clone();
  private final List<Store> opened = new ArrayList<>();
  private final S3Server server;
  private final FaultyProxy proxy;
  private final String url;

  S3FaultsTest(S3Server server) throws IOException {
    this.server = server;
    proxy = server.proxy();
    url = server.url(UUID.randomUUID().toString(), proxy);
  }

  @AfterEach
  void close() throws IOException {
    System.setProperties(before);
    proxy.close();
    for (Store store : opened) {
      store.close();
    }
  }

  /// On the host of short-lived programs, whose own tasks cannot be interrupted in a socket.
  private Store open(String address) throws IOException {
    JdkHost host = JdkHost.brief((_, failure) -> failure.printStackTrace());
    opened.add(host.stores().open(StoreAddress.parse(address)));
    return opened.getLast();
  }

  private Store openImpatient() throws IOException {
    System.setProperty("millrace.store.timeout.ms", "300");
    return open(url);
  }

  private static void assertFails(ThrowingCallable call, String... parts) {
    assertThatIOException()
        .isThrownBy(call)
        .isNotInstanceOf(NoSuchFileException.class)
        .withMessageContainingAll(parts)
        .withMessageMatching("cannot .* s3://.*: .*; .*")
        .withMessageNotContaining(S3Server.SECRET_KEY);
  }

  private static void assertAllFail(Store store, String... parts) {
    assertFails(() -> store.put("a", utf8("x")), parts);
    assertFails(() -> store.get("a", 0, 1), parts);
    assertFails(() -> store.list("", ""), parts);
    assertFails(() -> store.delete(List.of("a")), parts);
  }

  @Test
  void namesAWrongPort() throws Exception {
    String wrong = url.replace(":" + proxy.port(), ":" + FreePorts.next());
    assertAllFail(open(wrong), wrong, "check host and port");
  }

  @Test
  void namesAWrongScheme() throws Exception {
    String direct = server.url("tls").replace("http:", "https:");
    assertFails(() -> open(direct).list("", ""), "http or https");
  }

  @Test
  void aMissingBucketIsNotAMissingKey() throws Exception {
    Store store = open(url.replace("s3://" + S3Server.BUCKET, "s3://absent"));
    assertFails(() -> store.get("a", 0, 1), "the bucket does not exist");
    assertFails(() -> store.list("", ""), "the bucket does not exist");
    // SeaweedFS denies this instead, since the user may not create the bucket.
    assertFails(() -> store.put("a", utf8("x")), "s3://absent");
  }

  @Test
  void namesWrongKeys() throws Exception {
    System.setProperty("aws.secretAccessKey", "wrong");
    assertAllFail(open(url), "AWS_SECRET_ACCESS_KEY");
    assertFails(() -> open(url).put("a", LARGE), "AWS_SECRET_ACCESS_KEY");
    assertFails(() -> open(url).list("", ""), "the secret key is wrong");
    System.setProperty("aws.accessKeyId", "wrong");
    assertFails(() -> open(url).list("", ""), "does not know the access key");
  }

  private static void assumeNoAwsVariables() {
    assumeTrue(
        System.getenv().keySet().stream()
            .noneMatch(name -> name.matches("AWS_.*(KEY|TOKEN|PROFILE|REGION|CONTAINER).*")));
  }

  @Test
  void namesMissingCredentialsAndTheSourceThatFailed(@TempDir Path directory) throws Exception {
    assumeNoAwsVariables();
    System.clearProperty("aws.accessKeyId");
    System.clearProperty("aws.secretAccessKey");
    assertAllFail(open(url), "no credentials were found; set AWS_ACCESS_KEY_ID");

    System.setProperty("aws.endpointUrl", "http://127.0.0.1:" + proxy.port());
    System.setProperty("aws.region", S3Server.REGION);
    System.setProperty("aws.roleArn", "arn:aws:iam::000000000000:role/made-up");
    System.setProperty("aws.webIdentityTokenFile", directory.resolve("token").toString());
    assertFails(() -> open(url).list("", ""), "no credentials", directory + "/token");
  }

  @Test
  void onlyAwsNeedsARegion() throws Exception {
    assumeNoAwsVariables();
    open(url.replaceFirst("&region=.*", "")).put("a", utf8("x"));
    System.setProperty("aws.endpointUrl", "http://127.0.0.1:" + proxy.port());
    assertFails(() -> open("s3://" + S3Server.BUCKET), "no region", "AWS_REGION");
  }

  @ParameterizedTest
  @CsvSource({
    "503, SlowDown, throttling",
    "403, AccessDenied, grant s3:",
    "404, NoSuchBucket, bucket does not exist",
    "500, InternalError, 500 InternalError",
    "400, ExpiredToken, renew the credentials",
    "403, RequestTimeTooSkewed, clocks"
  })
  void explainsAnErrorAndDoesNotRetry(int status, String code, String reason) throws Exception {
    proxy.fail(status, code);
    assertAllFail(open(url), reason);
    assertThat(proxy.hits()).isEqualTo(4);
  }

  @Test
  void explainsTheRefusalOfALargeUpload() throws Exception {
    proxy.throttle();
    assertFails(() -> open(url).put("a", LARGE), "throttling");
  }

  @Test
  void namesTheRegionOfTheBucket() throws Exception {
    proxy.answer(301, "", "x-amz-bucket-region: eu-north-1");
    assertAllFail(open(url), "region=eu-north-1");
  }

  @ParameterizedTest
  @CsvSource({"200, <html>Welcome</html>", "200, ''", "200, {}", "404, Not found"})
  void anotherKindOfServerIsNoStore(int status, String body) throws Exception {
    proxy.answer(status, body);
    Store store = open(url);
    assertFails(() -> store.put("a", utf8("x")), "S3 port");
    assertFails(() -> store.get("a", 0, 1), "S3 port");
    assertFails(() -> store.list("", ""), "S3 port");
  }

  @Test
  void aTruncatedListingContinuesWithItsTokenEvenIfEmpty() throws Exception {
    Store store = open(url);
    String truncated = "<ListBucketResult><IsTruncated>true</IsTruncated>%s</ListBucketResult>";
    proxy.answer(200, truncated.formatted("<NextContinuationToken>two</NextContinuationToken>"));
    assertThat(store.list("", "one")).isEqualTo(new Store.Page(List.of(), "two"));
    assertThat(proxy.lastAnswered()).contains("continuation-token=one");
    proxy.answer(200, truncated.formatted(""));
    assertFails(() -> store.list("", ""), "no token");
  }

  @Test
  void aKeyThatWasNotDeletedFailsTheCall() throws Exception {
    proxy.answer(
        200,
        "<DeleteResult><Error><Key>a</Key><Code>AccessDenied</Code><Message>two\nlines</Message>"
            + "</Error></DeleteResult>");
    assertFails(() -> open(url).delete(List.of("a")), "two lines", "grant s3:DeleteObject");
  }

  @Test
  void bodiesHaveASignedMd5AndNoOtherChecksum() throws Exception {
    Store store = open(url);
    proxy.answer(200, "<DeleteResult/>", ETAG);
    store.put("a", utf8("abc"));
    String put = proxy.lastAnswered();
    store.delete(List.of("a"));
    assertThat(put).containsIgnoringCase("Content-MD5: kAFQmDzST7DWlj99KOF/cg==");
    for (String request : List.of(put, proxy.lastAnswered())) {
      assertThat(request)
          .contains("UNSIGNED-PAYLOAD")
          .containsPattern("SignedHeaders=\\S*content-md5")
          .doesNotContainIgnoringCase("checksum", "chunked");
    }
  }

  @Test
  void uploadsAskForTheEncryptionOfTheAddress() throws Exception {
    proxy.answer(200, "", ETAG);
    open(url + "&sse=AES256").put("a", utf8("x"));
    assertThat(proxy.lastAnswered())
        .contains("x-amz-server-side-encryption: AES256")
        .doesNotContain("kms");
    open(url + "&kms=alias/logs").put("a", utf8("x"));
    assertThat(proxy.lastAnswered())
        .contains(
            "x-amz-server-side-encryption: aws:kms",
            "x-amz-server-side-encryption-aws-kms-key-id: alias/logs");
    proxy.fail(403, "AccessDenied");
    assertFails(() -> open(url).put("a", utf8("x")), "add sse=AES256 or kms=KEY");
  }

  @Test
  void anObjectInAnArchiveClassIsListedAndRefusedAsSuch() throws Exception {
    String object =
        "<Contents><Key>"
            + StoreAddress.parse(url).path()
            + "/%s</Key><Size>1</Size><StorageClass>%s</StorageClass></Contents>";
    proxy.answer(
        200,
        "<ListBucketResult><IsTruncated>false</IsTruncated>"
            + object.formatted("a", "DEEP_ARCHIVE")
            + object.formatted("b", "GLACIER_IR")
            + "</ListBucketResult>");
    assertThat(open(url).list("", "").entries())
        .containsExactly(new Store.Entry("a", 1, true), new Store.Entry("b", 1, false));
    proxy.fail(403, "InvalidObjectState");
    assertThatThrownBy(() -> open(url).get("a", 0, 1)).isInstanceOf(Store.Archived.class);
  }

  @Test
  void aServerThatIgnoresOrChangesTheRangeGivesNoWrongBytes() throws Exception {
    Store store = open(url);
    proxy.answer(200, "0123456789", ETAG);
    assertThat(text(store, "a", 3, 4)).isEqualTo("3456");
    assertThat(text(store, "a", 8, 4)).isEqualTo("89");
    assertThat(text(store, "a", 12, 4)).isEmpty();
    proxy.answer(206, "2345", ETAG, "Content-Range: bytes 2-5/10");
    assertThat(text(store, "a", 3, 2)).isEqualTo("34");
    assertFails(() -> store.get("a", 1, 2), "another range");
    assertFails(() -> store.get("a", 2, 6), "ended after 4 of 6 bytes");
    proxy.answer(206, "2345", ETAG);
    assertFails(() -> store.get("a", 2, 4), "no Content-Range");
  }

  @Test
  void aCutConnectionFailsTheCall() throws Exception {
    Store store = open(url);
    store.put("a", LARGE.slice(0, 1 << 20));
    proxy.cut(RESPONSES, 100_000);
    assertFails(() -> store.get("a", 0, 1 << 20), "the connection broke");
    proxy.cut(REQUESTS, 100_000);
    assertFails(() -> store.put("cut", LARGE), "the connection broke");
    proxy.cut(RESPONSES, 0);
    assertFails(() -> store.put("lost", utf8("x")), "the connection broke");
    proxy.heal();
    assertThat(text(store, "lost", 0, 9)).isEqualTo("x");
    assertThatThrownBy(() -> store.get("cut", 0, 1)).isInstanceOf(NoSuchFileException.class);
  }

  @Test
  void everyCallEndsWhenTheServerHangsOrTrickles() throws Exception {
    open(url).put("big", LARGE.slice(0, 1 << 20));
    Store store = openImpatient();
    proxy.hang(RESPONSES, 100_000);
    assertFails(() -> store.get("big", 0, 1 << 20), "timed out after 300 ms");
    proxy.slow(10_000);
    assertFails(() -> store.get("big", 0, 1 << 20), "timed out after 300 ms");
    proxy.hang(REQUESTS, 0);
    assertAllFail(store, "timed out after 300 ms");
  }

  @Test
  void anUploadThatThePeerStopsReadingTimesOut() throws Exception {
    proxy.hang(REQUESTS, 100_000);
    assertFails(() -> openImpatient().put("a", LARGE), "timed out after 300 ms");
  }

  @Test
  void anInterruptEndsUploadsThatAreBlockedInTheSocket() throws Exception {
    assertInterruptEndsUploads(open(url), proxy);
  }

  /// Closing a TLS socket would wait for the blocked write, so only an interrupt ends these.
  @Test
  void tlsNeedsTrustAndItsUploadsEndToo(@TempDir Path directory) throws Exception {
    Path keys = directory.resolve("keys.p12");
    try (FaultyProxy tls = new FaultyProxy(server.port(), SelfSigned.serverSockets(keys))) {
      String https = server.url("tls", tls).replace("http:", "https:");
      assertFails(() -> open(https).list("", ""), "certificate is not trusted");
      System.setProperty("javax.net.ssl.trustStore", keys.toString());
      System.setProperty("javax.net.ssl.trustStorePassword", SelfSigned.PASSWORD);
      Store store = open(https);
      store.put("b", utf8("secret"));
      assertThat(text(store, "b", 1, 9)).isEqualTo("ecret");
      store.delete(List.of("b"));
      assertInterruptEndsUploads(store, tls);
    }
  }

  /// A store rejects calls while 16 abandoned requests are still blocked, so the last call shows
  /// that they have ended. A timeout cancels a request in the same way.
  private static void assertInterruptEndsUploads(Store store, FaultyProxy proxy) throws Exception {
    proxy.hang(REQUESTS, 100_000);
    List<Future<?>> uploads = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (int i = 0; i < 16; i++) {
        uploads.add(
            threads.submit(
                () ->
                    assertThatThrownBy(() -> store.put("a", LARGE))
                        .isInstanceOf(InterruptedException.class)));
      }
      while (proxy.hits() < 16) {
        Thread.sleep(5);
      }
      threads.shutdownNow();
    }
    for (Future<?> upload : uploads) {
      upload.get();
    }
    while (true) {
      try {
        assertThat(store.list("other", "").entries()).isEmpty();
        return;
      } catch (IOException e) {
        assertThat(e).hasMessageContaining("still hang");
        Thread.sleep(5);
      }
    }
  }
}
