package io.millrace.security.sasl;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Random and corrupted client messages must fail authentication and break nothing.
@Tag("slow")
class MalformedLoginTest {
  private static final List<String> GOOD =
      List.of(
          "n,,n=user,r=abc",
          "n,a=user,n=user,r=abc",
          "c=biws,r=abcdef,p=AAAA",
          "\0user\0password",
          "n,,\u0001auth=Bearer a.b.c\u0001\u0001");

  private static ServerExchange exchange(int kind) {
    return switch (kind) {
      case 0 ->
          new ScramServer(
              Scram.SHA_256,
              (user, _) ->
                  user.equals("user")
                      ? Optional.of(
                          new ScramAccount(
                              user,
                              new ScramCredential(new byte[8], new byte[32], new byte[32], 4096),
                              Optional.empty()))
                      : Optional.empty(),
              new byte[8],
              "def");
      case 1 -> new PlainServer((_, _) -> false);
      default ->
          new OAuthBearerServer(
              token -> {
                throw new LoginException("no " + token);
              });
    };
  }

  private static byte[] damaged(SplittableRandom random) {
    StringBuilder text = new StringBuilder(GOOD.get(random.nextInt(GOOD.size())));
    for (int edits = random.nextInt(6); edits > 0 && !text.isEmpty(); edits--) {
      int at = random.nextInt(text.length());
      switch (random.nextInt(4)) {
        case 0 -> text.deleteCharAt(at);
        case 1 -> text.insert(at, (char) random.nextInt(256));
        case 2 -> text.setCharAt(at, ",=n\0\u0001".charAt(random.nextInt(5)));
        default -> text.append(text.substring(at));
      }
    }
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void nobodyLogsInWithADamagedMessage() {
    SplittableRandom random = new SplittableRandom(11);
    for (int round = 0; round < 30_000; round++) {
      ServerExchange exchange = exchange(round % 3);
      for (int message = 0; message < 3; message++) {
        try {
          exchange.respond(damaged(random));
        } catch (LoginException e) {
          assertThat(e.getMessage()).isNotBlank();
        }
        assertThat(exchange.user()).isEmpty();
      }
    }
  }
}
