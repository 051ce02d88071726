package io.millrace.observe.audit;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import io.millrace.listeners.access.Denial;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The value of a record in the audit topic.
final class DenialJson {
  static final JsonFactory FACTORY =
      new JsonFactoryBuilder().characterEscapes(new TerminalEscapes()).build();

  private DenialJson() {}

  static String of(Denial denial) {
    StringWriter out = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(out)) {
      json.writeStartObject();
      json.writeStringField("time", Instant.ofEpochMilli(denial.timeMs()).toString());
      json.writeStringField("user", denial.user());
      json.writeStringField("host", denial.host());
      json.writeStringField("operation", denial.operation().name().toLowerCase(Locale.ROOT));
      json.writeStringField("resource", denial.type().name().toLowerCase(Locale.ROOT));
      json.writeStringField("name", denial.name());
      json.writeStringField("reason", denial.isDenied() ? "a rule denies it" : "no rule allows it");
      if (denial.group().isPresent()) {
        json.writeStringField("group", denial.group().get());
      }
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toString();
  }

  /// Clients choose the names, so control characters and the block with the invisible and
  /// direction-changing characters are escaped as well.
  private static final class TerminalEscapes extends CharacterEscapes {
    private static final long serialVersionUID = 1;

    private final int[] ascii = standardAsciiEscapesForJSON();

    TerminalEscapes() {
      ascii[0x7f] = ESCAPE_STANDARD;
    }

    @Override
    public int[] getEscapeCodesForAscii() {
      return ascii;
    }

    @Override
    public @Nullable SerializableString getEscapeSequence(int character) {
      return Character.isISOControl(character) || (character >= 0x2000 && character <= 0x20ff)
          ? new SerializedString("\\u%04X".formatted(character))
          : null;
    }
  }
}
