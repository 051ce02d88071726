package io.millrace.security.sasl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ScramTest {
  private static final byte[] SALT = Base64.getDecoder().decode("W22ZaJ0SNY7soEsUEjb6gQ==");

  /// The exchange of RFC 7677, section 3, byte by byte.
  @Test
  void speaksAsInTheStandard() throws Exception {
    ScramClient client = new ScramClient(Scram.SHA_256, "user", "pencil", "rOprNGfwEbeRWgbNEkqO");
    ScramServer server =
        new ScramServer(
            Scram.SHA_256,
            (name, _) -> Optional.of(account(name, credential(Scram.SHA_256, "pencil"))),
            new byte[1],
            "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0");
    assertThat(client.first()).asString().isEqualTo("n,,n=user,r=rOprNGfwEbeRWgbNEkqO");
    byte[] challenge = server.respond(client.first());
    assertThat(challenge)
        .asString()
        .isEqualTo(
            "r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,"
                + "s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096");
    byte[] proof = client.next(challenge);
    assertThat(proof)
        .asString()
        .isEqualTo(
            "c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,"
                + "p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");
    byte[] signature = server.respond(proof);
    assertThat(signature).asString().isEqualTo("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
    assertThat(client.isDone()).isFalse();
    client.next(signature);
    assertThat(client.isDone()).isTrue();
    assertThat(server.user()).hasValue("user");
  }

  private static ScramAccount account(String user, ScramCredential credential) {
    return new ScramAccount(user, credential, Optional.empty());
  }

  private static ScramCredential credential(Scram scram, String password) {
    return ScramCredential.of(scram, scram.saltedPassword(password, SALT, 4096), SALT, 4096);
  }

  private static void login(Scram scram, String user, String known, String given) throws Exception {
    ScramClient client = new ScramClient(scram, user, given, "abc");
    ScramServer server =
        new ScramServer(
            scram,
            (name, _) ->
                name.equals("odd=,name")
                    ? Optional.of(account(name, credential(scram, known)))
                    : Optional.empty(),
            new byte[1],
            "def");
    client.next(server.respond(client.next(server.respond(client.first()))));
    assertThat(server.user()).hasValue(user);
  }

  @ParameterizedTest
  @EnumSource
  void letsInOnlyWhoKnowsThePassword(Scram scram) throws Exception {
    login(scram, "odd=,name", "pässwort", "pässwort");
    assertThatThrownBy(() -> login(scram, "odd=,name", "one", "two"))
        .hasMessage("wrong password for user odd=,name");
    assertThatThrownBy(() -> login(scram, "nobody", "one", "one"))
        .hasMessage("there is no user nobody for " + scram.mechanism());
    assertThat(credential(scram, "one").matches(scram, "one")).isTrue();
    assertThat(credential(scram, "one").matches(scram, "two")).isFalse();
  }

  /// Version 2 of librdkafka sends its nonce twice.
  @Test
  void takesARepeatedNonce() throws Exception {
    ScramServer server =
        new ScramServer(
            Scram.SHA_256,
            (name, _) -> Optional.of(account(name, credential(Scram.SHA_256, "pencil"))),
            new byte[1],
            "def");
    String first = "n=user,r=abc";
    String challenge =
        new String(
            server.respond(("n,," + first).getBytes(StandardCharsets.UTF_8)),
            StandardCharsets.UTF_8);
    String last = "c=biws,r=abcabcdef";
    byte[] clientKey = Scram.SHA_256.clientKey(Scram.SHA_256.saltedPassword("pencil", SALT, 4096));
    byte[] signature =
        Scram.SHA_256.hmac(Scram.SHA_256.hash(clientKey), first + "," + challenge + "," + last);
    String proof = Base64.getEncoder().encodeToString(Scram.xor(clientKey, signature));
    server.respond((last + ",p=" + proof).getBytes(StandardCharsets.UTF_8));
    assertThat(server.user()).hasValue("user");
  }

  @Test
  void noticesAServerThatDoesNotKnowThePassword() throws Exception {
    ScramClient client = new ScramClient(Scram.SHA_512, "user", "pencil", "abc");
    byte[] challenge = "r=abcdef,s=AAAA,i=4096".getBytes(StandardCharsets.UTF_8);
    client.next(challenge);
    assertThatThrownBy(() -> client.next("v=AAAA".getBytes(StandardCharsets.UTF_8)))
        .hasMessage("the server does not know the password");
  }

  @Test
  void refusesMalformedMessages() {
    for (String message :
        new String[] {"", "n", "n,", "p=x,,n=u,r=a", "n,,x", "n,,n=u", "n,a=b,n=u,r=a"}) {
      ScramServer server =
          new ScramServer(Scram.SHA_256, (_, _) -> Optional.empty(), new byte[1], "def");
      assertThatThrownBy(() -> server.respond(message.getBytes(StandardCharsets.UTF_8)))
          .as(message)
          .isInstanceOf(LoginException.class);
    }
  }

  @Test
  void newSaltsAreTextInTheFormOfFakeOnes() {
    for (LongSupplier entropy :
        List.<LongSupplier>of(() -> 0, () -> -1, new SplittableRandom(1)::nextLong)) {
      assertThat(new String(ScramSalt.random(entropy), StandardCharsets.UTF_8))
          .matches("[1-9a-z][0-9a-z]{24}");
    }
    assertThat(
            new String(
                ScramSalt.fake(Scram.SHA_256, new byte[] {1}, "nobody", List.of()).bytes(),
                StandardCharsets.UTF_8))
        .matches("[1-9a-z][0-9a-z]{24}");
  }
}
