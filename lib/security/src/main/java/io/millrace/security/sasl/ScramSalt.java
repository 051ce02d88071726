package io.millrace.security.sasl;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;

/// A salt and an iteration count, which a SCRAM server sends to any client that names a user. For
/// an unknown user the server generates fake ones that look like those of real users.
public final class ScramSalt {
  private final byte[] bytes;
  private final int iterations;

  /// The format of the salts that one tool generates.
  ///
  /// @param isText whether they are a number in base 36, like those of Kafka's tools
  public record Form(int length, boolean isText, int iterations) {
    /// The format of the salts that Millrace's tools generate.
    public static final Form DEFAULT = new Form(25, true, Scram.MIN_ITERATIONS);

    public static Form of(ScramCredential credential) {
      String salt = new String(credential.salt(), StandardCharsets.ISO_8859_1);
      return new Form(salt.length(), salt.matches("[0-9a-z]+"), credential.iterations());
    }
  }

  private ScramSalt(byte[] bytes, int iterations) {
    this.bytes = bytes;
    this.iterations = iterations;
  }

  /// Generates a fake salt for a name. The same arguments give the same salt, and adding a form
  /// changes only the salts that then use it.
  ///
  /// @param secret the same on all servers, and unknown to unauthenticated clients
  /// @param forms the salt formats of the real users
  public static ScramSalt fake(Scram scram, byte[] secret, String name, List<Form> forms) {
    byte[] seed = scram.hmac(secret, name);
    Form form =
        forms.stream()
            .max(Comparator.comparing(each -> scram.hmac(seed, key(each)), Arrays::compare))
            .orElse(Form.DEFAULT);
    ByteBuffer salt = ByteBuffer.allocate(form.length());
    for (int block = 0; salt.hasRemaining(); block++) {
      byte[] random = scram.hmac(seed, key(form) + " " + block);
      byte[] piece = form.isText() ? text(random, form.length()) : random;
      salt.put(piece, 0, Math.min(piece.length, salt.remaining()));
    }
    return new ScramSalt(salt.array(), form.iterations());
  }

  /// Generates the salt of a new password. It is text, because some clients decode it as UTF-8.
  public static byte[] random(LongSupplier entropy) {
    ByteBuffer random = ByteBuffer.allocate(4 * Long.BYTES);
    while (random.hasRemaining()) {
      random.putLong(entropy.getAsLong());
    }
    // The first byte keeps the number long enough.
    return Arrays.copyOf(
        text(random.put(0, (byte) (random.get(0) | 0x80)).array(), Form.DEFAULT.length()),
        Form.DEFAULT.length());
  }

  private static String key(Form form) {
    return form.length() + " " + form.isText() + " " + form.iterations();
  }

  /// Kafka's salts are numbers of 130 bits: none begins with 0, and those of 26 digits begin with
  /// 1.
  private static byte[] text(byte[] random, int length) {
    String digits = new BigInteger(1, random).toString(Character.MAX_RADIX).substring(2);
    boolean beginsWithOne = length == 26 || digits.charAt(0) == '0';
    return (beginsWithOne ? "1" + digits.substring(1) : digits).getBytes(StandardCharsets.US_ASCII);
  }

  /// Derives the credential for a password with this salt. Deliberately takes a few milliseconds.
  public ScramCredential credential(Scram scram, String password) {
    return ScramCredential.of(
        scram, scram.saltedPassword(password, bytes, iterations), bytes(), iterations);
  }

  public byte[] bytes() {
    return bytes.clone();
  }

  public int iterations() {
    return iterations;
  }
}
