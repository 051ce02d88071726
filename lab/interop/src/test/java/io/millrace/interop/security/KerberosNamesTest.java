package io.millrace.interop.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.security.kerberos.NameRules;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;
import org.junit.jupiter.api.Test;

/// Random name rules give what Kafka's give.
final class KerberosNamesTest {
  private final SplittableRandom random = new SplittableRandom(1);

  private String any(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private String rule() {
    return any(
        "DEFAULT",
        "RULE:["
            + any("1", "2", "2", "3")
            + ":"
            + any("$1", "$1@$0", "$2", "$1-$2@$0", "x$0", "$", "$1/$2")
            + "]"
            + any("", "", "(.*@HOME)", "(^a.*$)", "(a|B)", "()", "((a))")
            + any(
                "",
                "s/@.*//",
                "s/@.*//",
                "s/a/b/g",
                "s/a/b/",
                "s/(.*)@(.*)/$2$1/",
                "s/.*/$3/",
                "s/(/x/")
            + any("", "", "/L", "L", "/U", "/", "x"));
  }

  /// Empty for a refusal of the rules or of the name.
  private static String outcome(Callable<String> mapping) {
    try {
      return mapping.call();
    } catch (Exception e) {
      return "";
    }
  }

  @Test
  void namesAreThoseOfKafka() {
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < 10_000; i++) {
      List<String> rules = List.of(rule(), rule());
      String name =
          any("a", "anna", "B", "a$1")
              + any("", "/host.a", "/a/b")
              + any("@HOME", "@FOREIGN", "@home");
      String expected =
          outcome(
              () ->
                  KerberosShortNamer.fromUnparsedRules("HOME", rules)
                      .shortName(KerberosName.parse(name)));

      assertThat(outcome(() -> new NameRules(rules).find(name, "HOME").orElse("")))
          .as("%s by %s", name, rules)
          .isEqualTo(expected);
      seen.add(expected);
    }
    assertThat(seen).hasSizeGreaterThan(30);
  }
}
