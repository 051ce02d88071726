package io.millrace.s3;

import io.millrace.host.Store;
import io.millrace.host.StoreAddress;
import io.millrace.host.StoreKeys;
import io.millrace.host.store.TimedStore;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.DeleteObjectsResponse;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/// The objects below a prefix of a bucket. Each call is one request. A [TimedStore] around it
/// checks the arguments and adds the timeout.
final class S3Store implements Store {
  private static final Pattern CONTENT_RANGE =
      Pattern.compile("bytes (\\d{1,18})-(\\d{1,18})/(\\d{1,18})");
  private static final int RANGE_NOT_SATISFIABLE = 416;
  private static final Set<String> ARCHIVE_CLASSES = Set.of("GLACIER", "DEEP_ARCHIVE");

  private final StoreAddress address;
  private final String bucket;
  private final String root;
  private final S3Client client;
  private final DefaultCredentialsProvider credentials;

  S3Store(StoreAddress address, S3Client client, DefaultCredentialsProvider credentials) {
    this.address = address;
    this.bucket = address.bucket();
    this.root = address.path().isEmpty() ? "" : address.path() + "/";
    this.client = client;
    this.credentials = credentials;
  }

  @Override
  public void put(String key, ByteBuffer content) throws IOException {
    put(key, content, _ -> {});
  }

  @Override
  public void put(String key, ByteBuffer content, IntConsumer progress) throws IOException {
    RequestBody body =
        RequestBody.fromContentProvider(
            () -> new BufferStream(content, progress),
            content.remaining(),
            "application/octet-stream");
    request(
        "write " + key,
        address.encryption().isPresent()
            ? "s3:PutObject, and the use of the key"
            : "s3:PutObject. If the bucket demands encryption, add sse=AES256 or kms=KEY to the address",
        () -> {
          PutObjectResponse response =
              client.putObject(
                  put ->
                      put.bucket(bucket)
                          .key(root + key)
                          .serverSideEncryption(address.encryption().orElse(null))
                          .ssekmsKeyId(address.kms().orElse(null)),
                  body);
          // A server that answers everything with 200 must not pass for a store.
          expect(response.eTag() != null, "it has no ETag");
          return response;
        });
  }

  @Override
  public ByteBuffer get(String key, long position, int length) throws IOException {
    return get(key, position, length, _ -> {});
  }

  @Override
  public ByteBuffer get(String key, long position, int length, IntConsumer progress)
      throws IOException {
    // A range cannot be empty.
    String range = "bytes=" + position + "-" + (position + Math.max(length, 1) - 1);
    return request(
        "read " + key,
        // Without the second, S3 reports a missing key as denied.
        "s3:GetObject and s3:ListBucket",
        () -> {
          try (ResponseInputStream<GetObjectResponse> body =
              client.getObject(get -> get.bucket(bucket).key(root + key).range(range))) {
            return read(body, position, length, progress);
          } catch (NoSuchKeyException e) {
            throw new NoSuchFileException(key, null, "no such object in " + address);
          } catch (S3Exception e) {
            if (e.statusCode() == RANGE_NOT_SATISFIABLE) {
              return ByteBuffer.allocate(0);
            }
            throw e;
          }
        });
  }

  /// Reads the wanted bytes from a response, which may hold more: HTTP lets a server ignore the
  /// range.
  private static ByteBuffer read(
      ResponseInputStream<GetObjectResponse> body, long position, int length, IntConsumer progress)
      throws IOException {
    GetObjectResponse response = body.response();
    long first = 0;
    long size;
    if (response.contentRange() != null) {
      Matcher range = CONTENT_RANGE.matcher(response.contentRange());
      expect(range.matches(), "its Content-Range is malformed");
      first = Long.parseLong(range.group(1));
      size = Long.parseLong(range.group(3));
      expect(first <= position, "it has another range than was requested");
    } else {
      expect(response.sdkHttpResponse().statusCode() == 200, "it has no Content-Range");
      expect(response.contentLength() != null, "it has no Content-Length");
      size = response.contentLength();
    }
    expect(response.eTag() != null, "it has no ETag");
    byte[] bytes = new byte[Math.clamp(size - position, 0, length)];
    if (bytes.length > 0) {
      body.skipNBytes(position - first);
      for (int done = 0, count; done < bytes.length; done += count) {
        count = body.read(bytes, done, bytes.length - done);
        if (count < 0) {
          throw new EOFException(
              "the response ended after " + done + " of " + bytes.length + " bytes");
        }
        progress.accept(count);
      }
    }
    return ByteBuffer.wrap(bytes);
  }

  @Override
  public Page list(String prefix, String token) throws IOException {
    return request(
        "list objects",
        "s3:ListBucket",
        () ->
            page(
                client.listObjectsV2(
                    list ->
                        list.bucket(bucket)
                            .prefix(root + prefix)
                            .continuationToken(token.isEmpty() ? null : token)),
                root + prefix));
  }

  private Page page(ListObjectsV2Response response, String prefix) throws IOException {
    expect(response.isTruncated() != null, "it is no listing");
    String next = response.isTruncated() ? response.nextContinuationToken() : "";
    if (response.isTruncated()) {
      expect(next != null && !next.isEmpty(), "the listing is truncated but has no token");
    }
    List<Entry> entries = new ArrayList<>();
    for (S3Object object : response.contents()) {
      expect(
          object.key() != null && object.key().startsWith(prefix) && object.size() != null,
          "the listing has an entry that was not requested");
      String key = object.key().substring(root.length());
      // Other programs leave folder markers and files that no call could name.
      if (StoreKeys.isKey(key)) {
        entries.add(
            new Entry(
                key,
                object.size(),
                ARCHIVE_CLASSES.contains(String.valueOf(object.storageClassAsString()))));
      }
    }
    return new Page(entries, next);
  }

  @Override
  public void delete(List<String> keys) throws IOException {
    if (keys.isEmpty()) {
      return;
    }
    List<ObjectIdentifier> objects =
        keys.stream().map(key -> ObjectIdentifier.builder().key(root + key).build()).toList();
    String permission = "s3:DeleteObject";
    DeleteObjectsResponse response =
        request(
            "delete objects",
            permission,
            () ->
                client.deleteObjects(
                    delete ->
                        delete.bucket(bucket).delete(all -> all.objects(objects).quiet(true))));
    // The status is 200 even if no key was deleted.
    for (S3Error error : response.errors()) {
      if (!"NoSuchKey".equals(error.code())) {
        throw new IOException(
            "cannot delete %s in %s: %s"
                .formatted(Failures.line(error.key()), address, Failures.ofKey(error, permission)));
      }
    }
  }

  @Override
  public void close() {
    client.close();
    credentials.close();
  }

  @FunctionalInterface
  private interface Request<T> {
    T send() throws IOException;
  }

  private <T> T request(String action, String permission, Request<T> request) throws IOException {
    String failure = "cannot " + action + " in " + address + ": ";
    try {
      // The SDK does this too, but its exception could not be told from others. The result is
      // cached.
      credentials.resolveCredentials();
    } catch (RuntimeException e) {
      throw new IOException(failure + Failures.ofCredentials(e), e);
    }
    try {
      return request.send();
    } catch (NoSuchFileException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      // The SDK throws various unchecked exceptions for malformed responses.
      String message = failure + Failures.ofRequest(e, permission);
      throw e instanceof InvalidObjectStateException
          ? new Archived(message, e)
          : new IOException(message, e);
    }
  }

  private static void expect(boolean holds, String otherwise) throws ProtocolException {
    if (!holds) {
      throw new ProtocolException(otherwise);
    }
  }
}
