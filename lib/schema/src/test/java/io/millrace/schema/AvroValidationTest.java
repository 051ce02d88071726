package io.millrace.schema;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.millrace.schema.model.RecordType;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaSource;
import io.millrace.schema.model.SchemaType;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AvroValidationTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      'boolean' | 01 | 02 | not a boolean
      'int' | feffffff0f | 8080808010 | too large
      'long' | 02 | 0200 | left over
      'string' | 04c3a4 | 02ff | UTF-8
      ['null','int'] | 0202 | 04 | branch number 2
      {'type':'enum','name':'E','symbols':['A']} | 00 | 02 | symbol number 1
      {'type':'map','values':'int'} | 010602610200 | 010402610200 | wrong size
      {'type':'array','items':'null'} | 0600 | feffffff0f00 | too many values
      {'type':'record','name':'R','fields':[{'name':'price','type':'float'}]} | 00000000 | 0000 | price
      """)
  void checksTheBinaryEncoding(String schema, String valid, String invalid, String message)
      throws SchemaException {
    RecordType type =
        SchemaParser.parseNew(SchemaSource.of(SchemaType.AVRO, schema.replace('\'', '"')))
            .select("");
    // Bytes after the length do not count.
    type.validate(HexFormat.of().parseHex(valid + "ff"), valid.length() / 2);
    assertThatExceptionOfType(SchemaException.class)
        .isThrownBy(
            () -> type.validate(HexFormat.of().parseHex(invalid + "0000"), invalid.length() / 2))
        .withMessageContaining(message);
  }
}
