package io.millrace.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.re2j.PatternSyntaxException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ClientRegexTest {
  @Test
  void matchesWholeNames() {
    assertThat(ClientRegex.compile("orders-(eu|us)-\\d{1,3}").matches("orders-eu-17")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"(", "((a{1000}){1000}){1000}", "a{999999999}"})
  void refusesWhatIsNoneOrTakesTooMuch(String regex) {
    assertThatThrownBy(() -> ClientRegex.compile(regex)).isInstanceOf(PatternSyntaxException.class);
  }

  @Test
  void refusesDeepNesting() {
    String deep = "(".repeat(10_000) + "a" + ")".repeat(10_000);
    assertThatThrownBy(() -> ClientRegex.compile(deep)).isInstanceOf(PatternSyntaxException.class);
  }
}
