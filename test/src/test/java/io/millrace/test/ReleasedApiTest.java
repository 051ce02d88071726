package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Client;
import io.millrace.client.Delivery;
import io.millrace.client.error.ClientException;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Compares the Java API with that of the last release, which `released-api.txt` lists in the form
/// of [JavaApi#describe]. Generated messages are left out, because they follow Kafka's schemas, and
/// so is the interface of their `records` fields.
final class ReleasedApiTest {
  private static final List<Class<?>> ROOTS =
      List.of(
          Client.class,
          ClientException.class,
          Delivery.class,
          TestBroker.class,
          MillraceTest.class);
  private static final String REQUIRES = "requires ";

  /// Returns what a program compiled against `released` would find missing, or newly have to
  /// implement.
  private static List<String> breaks(List<String> released) {
    List<String> breaks = new ArrayList<>();
    for (int start = 0, end; start < released.size(); start = end) {
      end = start + 1;
      while (end < released.size() && released.get(end).startsWith(" ")) {
        end++;
      }
      String name = released.get(start);
      List<String> lines = released.subList(start + 1, end).stream().map(String::strip).toList();
      try {
        breaks(Class.forName(name), lines).forEach(each -> breaks.add(name + ": " + each));
      } catch (ClassNotFoundException e) {
        breaks.add(name + " is gone");
      }
    }
    return breaks;
  }

  private static List<String> breaks(Class<?> type, List<String> released) {
    List<String> breaks = new ArrayList<>();
    Set<String> present = JavaApi.describe(type);
    List<String> required = new ArrayList<>(JavaApi.requiredMethods(type));
    for (String line : released) {
      if (line.startsWith(REQUIRES)) {
        List.of(line.substring(REQUIRES.length()).split("\\W+", -1)).forEach(required::remove);
      } else if (!present.contains(line)
          && !present.contains(
              line.replaceFirst("^abstract ", "default ").replaceFirst("^final ", ""))) {
        breaks.add("lacks " + line);
      }
    }
    required.forEach(method -> breaks.add("newly requires " + method));
    return breaks;
  }

  @Test
  void nothingThatWasReleasedIsBroken() throws IOException {
    assertThat(breaks(Files.readAllLines(Path.of("src/test/resources/released-api.txt"))))
        .isEmpty();
  }

  @Test
  void breaksAreFound() {
    assertThat(breaks(List.of("io.millrace.Gone", "java.lang.Runnable", "  abstract void walk()")))
        .containsExactly(
            "io.millrace.Gone is gone",
            "java.lang.Runnable: lacks abstract void walk()",
            "java.lang.Runnable: newly requires run");
  }

  @Test
  void everyPublicTypeOfTheClientIsPartOfItsApiOrInternal() throws Exception {
    Path sources = Path.of("../lib/client/src/main/java");
    Set<String> api = JavaApi.reachableFrom(ROOTS).keySet();
    List<String> unmarked = new ArrayList<>();
    try (Stream<Path> files = Files.walk(sources)) {
      for (Path file :
          files.filter(each -> each.getFileName().toString().matches("\\w+\\.java")).toList()) {
        String name = sources.relativize(file).toString().replace(".java", "").replace('/', '.');
        if (Modifier.isPublic(Class.forName(name).getModifiers())
            && !name.contains(".internal.")
            && !api.contains(name)) {
          unmarked.add(name);
        }
      }
    }
    assertThat(unmarked).isEmpty();
  }
}
