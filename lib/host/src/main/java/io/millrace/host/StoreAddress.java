package io.millrace.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// The address of a [Store]: `s3://bucket/prefix?endpoint=…&region=…&sse=…&kms=…` or
/// `file:/directory`. Different spellings of one address are parsed to equal values.
///
/// @param bucket empty for a directory
/// @param path the prefix of the keys without slashes around it, or the directory
/// @param endpoint the server of a store other than AWS, which gets the bucket in the path
/// @param encryption the server-side encryption that uploads ask for
/// @param kms the key for that, if it is not the account's default
public record StoreAddress(
    String bucket,
    String path,
    Optional<URI> endpoint,
    Optional<String> region,
    Optional<String> encryption,
    Optional<String> kms) {
  private static final String S3 = "s3://";
  private static final String FILE = "file:";
  private static final String FORMS =
      "use s3://BUCKET/PREFIX, s3://BUCKET/PREFIX?endpoint=URL&region=REGION or file:/DIRECTORY";
  private static final String NO_CREDENTIALS =
      "a store address must not contain credentials: set AWS_ACCESS_KEY_ID and"
          + " AWS_SECRET_ACCESS_KEY in the environment, or use a profile or a role";

  /// S3 allows 1,024 bytes for the prefix and the key together.
  private static final int MAX_PREFIX_LENGTH = 512;

  private static final List<String> ENCRYPTIONS = List.of("AES256", "aws:kms", "aws:kms:dsse");

  /// An address without encryption.
  public StoreAddress(String bucket, String path, Optional<URI> endpoint, Optional<String> region) {
    this(bucket, path, endpoint, region, Optional.empty(), Optional.empty());
  }

  /// Throws `IllegalArgumentException` with the reason if the text is no address. The reason does
  /// not repeat the text, which may contain a secret, and neither should the caller.
  public static StoreAddress parse(String text) {
    String address = text.strip();
    if (address.regionMatches(true, 0, S3, 0, S3.length())) {
      return bucket(address.substring(S3.length()));
    }
    if (address.regionMatches(true, 0, FILE, 0, FILE.length())) {
      return directory(address.substring(FILE.length()));
    }
    String scheme = address.substring(0, Math.max(0, address.indexOf("://")));
    throw new IllegalArgumentException(
        scheme.matches("[A-Za-z][A-Za-z0-9+]{0,9}")
            ? "the scheme '" + scheme + "' is not supported for a store: " + FORMS
            : "a store address begins with s3:// or file: and this one does not: " + FORMS);
  }

  private static StoreAddress directory(String text) {
    String path = text.replaceFirst("^//(localhost)?(?=/)", "");
    require(
        path.startsWith("/") && !path.startsWith("//"),
        "a file: store needs an absolute path and no host, such as file:/var/lib/millrace-store");
    require(
        !path.contains("?") && !path.contains("#"),
        "a file: store takes no parameters: write '?' in a path as %3F, and '#' as %23");
    String decoded = decode(path);
    require(
        decoded.chars().noneMatch(Character::isISOControl),
        "the path of a file: store must not contain control characters");
    Path directory = Path.of(decoded).normalize();
    require(
        directory.getNameCount() > 0,
        "a file: store needs a directory of its own, such as file:/var/lib/millrace-store");
    return new StoreAddress("", directory.toString(), Optional.empty(), Optional.empty());
  }

  private static StoreAddress bucket(String text) {
    // A secret key may contain '/' and '?', so '@' counts wherever it is.
    require(!text.contains("@") && !text.contains("%40"), NO_CREDENTIALS);
    String[] query = text.split("\\?", 2);
    String[] location = query[0].split("/", 2);
    require(
        location[0].matches("[A-Za-z0-9][A-Za-z0-9._-]{0,254}"),
        "an s3: store needs a bucket name of letters, digits and -_. (a server goes into"
            + " the parameter endpoint): "
            + FORMS);
    String prefix = location.length == 1 ? "" : location[1].replaceFirst("/+$", "");
    require(
        prefix.isEmpty() || (prefix.length() <= MAX_PREFIX_LENGTH && StoreKeys.isKey(prefix)),
        "the prefix of a store address must be at most %d letters, digits and -_./"
                .formatted(MAX_PREFIX_LENGTH)
            + " without an empty, '.' or '..' part");
    Map<String, String> parameters = parameters(query.length == 1 ? "" : query[1]);
    Optional<String> kms = Optional.ofNullable(parameters.get("kms"));
    Optional<String> encryption =
        Optional.ofNullable(parameters.get("sse")).or(() -> kms.map(key -> "aws:kms"));
    require(
        encryption.stream().allMatch(ENCRYPTIONS::contains),
        "sse in a store address must be one of " + String.join(", ", ENCRYPTIONS));
    require(
        kms.isEmpty()
            || (kms.get().matches("[A-Za-z0-9:/_-]{1,2048}")
                && !encryption.equals(Optional.of("AES256"))),
        "kms in a store address must be the id, alias or ARN of a key, and needs sse=aws:kms");
    return new StoreAddress(
        location[0],
        prefix,
        Optional.ofNullable(parameters.get("endpoint")).map(StoreAddress::server),
        Optional.ofNullable(parameters.get("region")).map(StoreAddress::regionName),
        encryption,
        kms);
  }

  private static Map<String, String> parameters(String query) {
    Map<String, String> parameters = new HashMap<>();
    for (String parameter : query.isEmpty() ? new String[0] : query.split("&", -1)) {
      String[] pair = parameter.split("=", 2);
      require(
          pair.length == 2 && pair[0].matches("[A-Za-z][A-Za-z0-9._-]{0,31}"),
          "the parameters of a store address are NAME=VALUE, joined by '&': " + FORMS);
      String name = pair[0];
      require(!name.matches("(?i).*(key|secret|token|password|credential).*"), NO_CREDENTIALS);
      require(
          List.of("endpoint", "region", "sse", "kms").contains(name),
          "unknown parameter '" + name + "' in a store address: use endpoint, region, sse and kms");
      require(
          parameters.put(name, decode(pair[1])) == null,
          "a store address has the parameter '" + name + "' twice: remove one");
    }
    return parameters;
  }

  private static URI server(String text) {
    String refusal =
        "the endpoint of a store address must be http://HOST:PORT or https://HOST:PORT, with an"
            + " optional port and a host name of letters, digits and -.";
    URI uri;
    try {
      uri = new URI(text);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(refusal); // without the cause, which repeats the text
    }
    require(uri.getRawUserInfo() == null, NO_CREDENTIALS);
    String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
    require(
        scheme.matches("https?")
            && uri.getHost() != null
            && uri.getPort() != 0
            && uri.getPort() <= 65_535
            && uri.getRawPath().matches("[A-Za-z0-9._/-]*")
            && uri.getRawQuery() == null
            && uri.getRawFragment() == null,
        refusal);
    String port = uri.getPort() < 0 ? "" : ":" + uri.getPort();
    String path = uri.getRawPath().replaceFirst("/+$", "");
    return URI.create(scheme + "://" + uri.getHost().toLowerCase(Locale.ROOT) + port + path);
  }

  private static String regionName(String text) {
    require(
        text.matches("[A-Za-z0-9][A-Za-z0-9-]{0,62}"),
        "the region of a store address must be letters, digits and '-', such as eu-west-1");
    return text;
  }

  private static String decode(String text) {
    require(
        !text.replaceAll("%\\p{XDigit}{2}", "").contains("%"),
        "'%' in a store address must be followed by two hexadecimal digits: write it as %25");
    return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
  }

  private static void require(boolean holds, String refusal) {
    if (!holds) {
      throw new IllegalArgumentException(refusal);
    }
  }

  public boolean isDirectory() {
    return bucket.isEmpty();
  }

  /// Whether requests for both addresses go to the same server, or both are directories.
  public boolean hasServerOf(StoreAddress other) {
    return isDirectory() == other.isDirectory() && endpoint.equals(other.endpoint);
  }

  /// The address in the form that [#parse] reads.
  @Override
  public String toString() {
    if (isDirectory()) {
      String escaped = path.replace("%", "%25").replace("?", "%3F").replace("#", "%23");
      return FILE + escaped.replace(" ", "%20");
    }
    List<String> parameters = new ArrayList<>();
    endpoint.ifPresent(server -> parameters.add("endpoint=" + server));
    region.ifPresent(name -> parameters.add("region=" + name));
    encryption.ifPresent(name -> parameters.add("sse=" + name));
    kms.ifPresent(key -> parameters.add("kms=" + key));
    return S3
        + bucket
        + (path.isEmpty() ? "" : "/" + path)
        + (parameters.isEmpty() ? "" : "?" + String.join("&", parameters));
  }
}
