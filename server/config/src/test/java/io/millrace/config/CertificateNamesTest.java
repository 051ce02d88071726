package io.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CertificateNamesTest {
  /// The first ones are the examples of KIP-371.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/,DEFAULT | CN=serviceuser,OU=ServiceUsers,O=X,C=US | serviceuser",
        "RULE:^CN=(.*?),OU=(.*?),O=(.*?),L=(.*?),ST=(.*?),C=(.*?)$/$1@$2/L,DEFAULT | CN=adminUser,OU=Admin,O=U,L=U,ST=U,C=U | adminuser@admin",
        "RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/U | OU=x,CN=ab.c,O=y | AB.C",
        "DEFAULT | CN=a | CN=a",
        "RULE:^X$/y/,,DEFAULT, | CN=a | CN=a",
        "RULE:^CN=(.*)$/$1\\/$2/ | CN=a | a/$2",
        "RULE:^CN=(.*)$/$10/ | CN=a | a0",
        "RULE:.*/x/ | CN=a | xx"
      })
  void mapsAsInKafka(String rules, String name, String user) {
    assertThat(PrincipalMappingRules.parse(rules).user(name)).isEqualTo(user);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "x",
        "RULE:a/b",
        "RULE:(/b/",
        "DEFAULT DEFAULT",
        "RULE:a/b/X",
        "RULE:a/$1/",
        "RULE:(a)/$x/"
      })
  void refusesWhatIsNoRule(String rules) {
    assertThatThrownBy(() -> PrincipalMappingRules.parse(rules))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "RULE:^X$/y/", "RULE:CN/y/"})
  void aNameThatFitsNoRuleHasNoUser(String rules) {
    assertThat(PrincipalMappingRules.parse(rules).find("CN=a")).isEmpty();
  }

  @Test
  void aRuleMayBeLong() {
    String name = "CN=" + "a".repeat(50_000);
    assertThat(PrincipalMappingRules.parse("RULE:^" + name + "$/b/").user(name)).isEqualTo("b");
  }
}
