package io.millrace.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class PayloadTest {
  @Test
  void whatWasEncodedIsDecoded() {
    for (int i = 0; i < 50; i++) {
      Payload payload = new Payload(7, i, Payload.value(3, i));
      assertThat(Payload.decode(payload.encode())).isEqualTo(payload);
    }
  }

  @Test
  void anyChangedByteIsNoticed() {
    byte[] bytes = new Payload(7, 1, Payload.value(3, 1)).encode();
    for (int i = 0; i < bytes.length; i++) {
      byte[] changed = bytes.clone();
      changed[i] ^= 0x10;
      assertThatThrownBy(() -> Payload.decode(changed))
          .as("byte %d", i)
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(() -> Payload.decode(new byte[3]))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
