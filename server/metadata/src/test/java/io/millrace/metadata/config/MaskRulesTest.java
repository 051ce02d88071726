package io.millrace.metadata.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MaskRulesTest {
  private static final MaskRules RULES =
      MaskRules.parse(
          "header.token; value.card, key for Group:support User:tom except Group:finance;"
              + " \"value.home address\" except \"User:CN=ann,O=Shop; Ltd\";");

  @Test
  void aUserGetsTheFieldsOfAllRulesThatApply() {
    assertThat(RULES.fieldsFor("bob", List.of()))
        .containsExactly("header.token", "value.home address");
    assertThat(RULES.fieldsFor("CN=ann,O=Shop; Ltd", List.of())).containsExactly("header.token");
    assertThat(RULES.fieldsFor("tom", List.of())).contains("key", "value.card");
    assertThat(RULES.fieldsFor("bob", List.of("support"))).contains("key", "value.card");
    assertThat(RULES.fieldsFor("tom", List.of("support", "finance"))).doesNotContain("key");
    assertThat(RULES.fieldsFor("support", List.of("tom"))).doesNotContain("key");
    assertThat(MaskRules.parse("key for User:*").fieldsFor("bob", List.of()))
        .containsExactly("key");
    assertThat(MaskRules.parse("value._id.$oid header.x:y value.3ds").fieldsFor("bob", List.of()))
        .hasSize(3);
    assertThat(MaskRules.parse(" ").fieldsFor("bob", List.of())).isEmpty();
  }

  /// A rule that matches nothing would hide nothing.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          email                          | 'email' is not a path
          value.                         | 'value.' is not a path
          value.items[0].card            | without wildcards or indexes
          value.cards.0.number           | without wildcards or indexes
          value.cards.0                  | without wildcards or indexes
          "value.email, value.phone"     | Quotes may enclose only one
          "value.a for Group:support"    | Quotes may enclose only one
          key for "User:a, User:b"       | Quotes may enclose only one
          value.'email'                  | is not a path
          value.$.email                  | is not a path
          value./email                   | is not a path
          value.emai?                    | is not a path
          value.items.-1.card            | is not a path
          value.email:                   | is not a path
          value._                        | is not a path
          value.*                        | without wildcards or indexes
          for User:ann                   | a rule names no field
          key for                        | nobody follows 'for'
          key for support                | 'support' is not User:NAME or Group:NAME
          key for Group:team-*           | without wildcards
          key except User:a for User:b   | 'for' is not User:NAME
          key for User:"a b"             | double quotes do not enclose a whole word
          key for "User:a                | double quotes do not enclose a whole word
          """,
      quoteCharacter = '`')
  void mistakesAreRefused(String text, String reason) {
    assertThatThrownBy(() -> Config.of(TopicConfigs.table(), Map.of("console.mask", text)))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContaining(reason);
  }

  /// An accepted text without `for` hides something from a stranger, unless it is blank.
  @Test
  void randomTextsAreParsedOrRefused() {
    List<String> words =
        List.of(
            "key", "value.a", " for ", " except ", "User:u", "Group:g", ";", ",", " ", "\"", ".");
    for (int seed = 0; seed < 20_000; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      String text =
          random
              .ints(random.nextInt(8), 0, words.size())
              .mapToObj(words::get)
              .collect(Collectors.joining());
      List<String> fields;
      try {
        fields = MaskRules.parse(text).fieldsFor("nobody", List.of());
      } catch (IllegalArgumentException e) {
        assertThat(e).as("seed %d", seed).hasMessageStartingWith("must be like");
        continue;
      }
      if (!text.contains(" for ")) {
        assertThat(fields.isEmpty())
            .as("seed %d: %s", seed, text)
            .isEqualTo(text.matches("[ ,;]*"));
      }
    }
  }
}
