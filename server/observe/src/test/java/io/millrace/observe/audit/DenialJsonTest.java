package io.millrace.observe.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.util.Map;
import org.jose4j.json.JsonUtil;
import org.junit.jupiter.api.Test;

final class DenialJsonTest {
  /// Released versions wrote the audit topic with jose4j.
  @Test
  void escapesAsReleasedVersionsDo() throws IOException {
    StringBuilder name = new StringBuilder();
    for (int unit = 0; unit <= Character.MAX_VALUE; unit++) {
      name.append((char) unit);
    }
    StringWriter out = new StringWriter();
    try (JsonGenerator json = DenialJson.FACTORY.createGenerator(out)) {
      json.writeStartObject();
      json.writeStringField("name", name.toString());
      json.writeEndObject();
    }
    assertThat(out.toString()).isEqualTo(JsonUtil.toJson(Map.of("name", name.toString())));
  }
}
