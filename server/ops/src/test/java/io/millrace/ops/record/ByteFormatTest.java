package io.millrace.ops.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ByteFormatTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          integer, 0000002a,                         42,                                   +42
          integer, 000000000000002a,                 42,                                   042
          integer, fffe,                             -2,                                   -2
          integer, 8000000000000000,                 -9223372036854775808,                 -9223372036854775808
          decimal, 3dcccccd,                         0.1,                                  .1
          decimal, 3fb999999999999a,                 0.1,                                  1e-1
          uuid,    feed000000004000000000000000002a, feed0000-0000-4000-0000-00000000002a, FEED0000-0000-4000-0000-00000000002A
          hex,     00ff,                             00ff,                                 0x00 FF
          base64,  00ff,                             AP8=,                                 AP8
          text,    c3bc,                             ü,                                    ü
          """)
  void bytesAreShownAndFoundAgain(ByteFormat format, String hex, String shown, String typed) {
    byte[] bytes = HexFormat.of().parseHex(hex);
    assertThat(format.show(bytes)).contains(shown);
    assertThat(format.matcher(shown).test(bytes)).isTrue();
    assertThat(format.matcher(typed).test(bytes)).isTrue();
    bytes[bytes.length - 1]++;
    assertThat(format.matcher(shown).test(bytes)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"integer, 0", "integer, 3", "integer, 16", "decimal, 2", "uuid, 36", "auto, 4"})
  void otherLengthsDoNotFit(ByteFormat format, int length) {
    assertThat(format.show(new byte[length])).isEmpty();
  }

  @Test
  void aUuidIsAlsoFoundAsKafkasSerializerWritesIt() {
    String id = "feed0000-0000-4000-0000-00000000002a";
    assertThat(ByteFormat.uuid.matcher(id).test(id.getBytes(UTF_8))).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"integer, 1.5", "decimal, x", "uuid, 42", "hex, abc", "base64, !"})
  void aTextInAnotherFormatIsRefused(ByteFormat format, String typed) {
    assertThatThrownBy(() -> format.matcher(typed))
        .hasMessage("'%s' is not in the format %s", typed, format);
  }
}
