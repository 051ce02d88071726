package io.millrace.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.formats.SchemaFormats;
import io.millrace.schema.SchemaId;
import io.millrace.test.MillraceTest;
import io.millrace.test.TestBroker;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Timeout;

/// The test broker empties its registry between tests, although the topic is protected.
@MillraceTest
@Timeout(300)
final class RegistryBetweenTestsTest {
  @RepeatedTest(2)
  void theRegistryIsEmpty(TestBroker broker, RepetitionInfo repetition) {
    String text = "{\"minimum\":" + repetition.getCurrentRepetition() + "}";
    byte[] encoded =
        SchemaFormats.of(broker.client())
            .jsonSchema("s", text, new ObjectMapper(), Integer.class)
            .encode(5);
    assertThat(SchemaId.inFrontOf(encoded)).contains(SchemaId.of(1));
  }
}
