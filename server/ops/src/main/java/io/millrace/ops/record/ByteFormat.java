package io.millrace.ops.record;

import io.millrace.schema.model.Json;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// How the bytes of a key or value are read. Numbers are big-endian, as Kafka's serializers write
/// them.
public enum ByteFormat {
  /// By the schema if there is one, and otherwise as they are.
  auto,
  /// As UTF-8, even if they look as if they had a schema.
  text,
  /// A signed number of 1, 2, 4 or 8 bytes.
  integer,
  /// A floating-point number of 4 or 8 bytes.
  decimal,
  /// 16 bytes.
  uuid,
  hex,
  base64;

  private static final int UUID_BYTES = 16;

  /// Throws `IllegalArgumentException` for an unknown name.
  public static ByteFormat named(String name) {
    return Stream.of(values())
        .filter(format -> format.name().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "there is no format '%s'; there are %s".formatted(name, List.of(values()))));
  }

  /// Returns the bytes as text; empty for [#auto], and if their length does not fit the format.
  public Optional<String> show(byte[] bytes) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    return Optional.ofNullable(
        switch (this) {
          case auto -> null;
          case text -> new String(bytes, StandardCharsets.UTF_8);
          case integer ->
              bytes.length <= Long.BYTES && Integer.bitCount(bytes.length) == 1
                  ? new BigInteger(bytes).toString()
                  : null;
          case decimal ->
              switch (bytes.length) {
                case Float.BYTES -> Float.toString(buffer.getFloat());
                case Double.BYTES -> Double.toString(buffer.getDouble());
                default -> null;
              };
          case uuid ->
              bytes.length == UUID_BYTES
                  ? new UUID(buffer.getLong(), buffer.getLong()).toString()
                  : null;
          case hex -> HexFormat.of().formatHex(bytes);
          case base64 -> Base64.getEncoder().encodeToString(bytes);
        });
  }

  /// Returns a test for the bytes that a user means by a text. An integer matches in any width, and
  /// a UUID also as the text that Kafka's serializer writes.
  ///
  /// @throws IllegalArgumentException if the text is not in this format
  public Predicate<byte[]> matcher(String typed) {
    String word = typed.strip();
    try {
      return switch (this) {
        case auto, text -> equalTo(typed.getBytes(StandardCharsets.UTF_8));
        case integer -> shownAs(Long.toString(Long.parseLong(word)));
        case decimal ->
            equalTo(ByteBuffer.allocate(Double.BYTES).putDouble(Double.parseDouble(word)).array())
                .or(
                    equalTo(
                        ByteBuffer.allocate(Float.BYTES).putFloat(Float.parseFloat(word)).array()));
        case uuid -> {
          String id = UUID.fromString(word).toString();
          yield shownAs(id).or(equalTo(id.getBytes(StandardCharsets.UTF_8)));
        }
        case hex -> equalTo(HexFormat.of().parseHex(word.replaceAll("^0[xX]|[\\s:]", "")));
        case base64 -> equalTo(Base64.getDecoder().decode(word));
      };
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "'%s' is not in the format %s".formatted(Json.excerpt(typed), this), e);
    }
  }

  private static Predicate<byte[]> equalTo(byte[] wanted) {
    return bytes -> Arrays.equals(bytes, wanted);
  }

  private Predicate<byte[]> shownAs(String wanted) {
    return bytes -> show(bytes).filter(wanted::equals).isPresent();
  }
}
