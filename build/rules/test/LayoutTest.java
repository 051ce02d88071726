import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks the rules of CONTRIBUTING.md that concern several modules, or tests.
final class LayoutTest {
  private static final int MAX_TYPES_IN_A_PACKAGE = 40;

  /// The list of features, and their commands.
  private static final Set<String> USERS_OF_FEATURES = Set.of("server/main", "cli");

  private static final Set<String> TAGS =
      Set.of("slow", "interop", "integrations", "deploy", "chaos", "manual", "long", "seeds");

  private static final Pattern SOURCE =
      Pattern.compile("(.*)/src/(main|test)/java/(.*)/(\\w+)\\.java");
  private static final Pattern FEATURE = Pattern.compile("class \\w+ implements Feature\\b");
  private static final Pattern IMPORT =
      Pattern.compile("(?m)^import (?:static )?([a-z0-9.]+)\\.[A-Z]");
  private static final Pattern TAG = Pattern.compile("@Tag\\(\"(\\w*)");

  private static final Pattern UNUSUAL_TAG =
      Pattern.compile(" *@(Tag\\([^\"]|[a-z.]+\\.Tags?\\().*");
  private static final Pattern SUPERCLASS = Pattern.compile("\\bextends (?:\\w+\\.)*(\\w+Test)\\b");
  private static final Pattern SUPERTYPE =
      Pattern.compile("(?:\\bextends|\\bimplements|,) (?:\\w+\\.)*(\\w+)");
  private static final Pattern TEST_METHOD =
      Pattern.compile(" +@([a-z.]+\\.)?(Test|ParameterizedTest|RepeatedTest|TestFactory)\\b.*");
  private static final Pattern VOID_METHOD = Pattern.compile("\\bvoid (\\w+)\\(");
  private static final Pattern ARGUMENTS = Pattern.compile("(?m)^ +@\\w+Source\\b");
  private static final Pattern TYPE =
      Pattern.compile(" *([a-z]+ )*(class|record|interface) (\\w+).*");

  private record Source(
      String module, boolean isTest, String packageName, String name, String text) {}

  @Test
  void theProjectFollowsTheRules() throws IOException {
    List<Source> sources = read(Path.of("../.."));
    assertThat(featuresByPackage(sources)).containsValue("server/queue");
    assertThat(violations(sources)).isEmpty();
  }

  @Test
  void violationsAreFound(@TempDir Path root) throws IOException {
    write(root, "server/queue/src/main/java/q/Queues.java", "class Queues implements Feature {}");
    write(root, "server/main/src/main/java/m/All.java", "import q.Queues;");
    write(root, "server/broker/src/main/java/b/Core.java", "import q.Queues;");
    write(root, "server/broker/src/test/java/b/CoreTest.java", "@Tag(\"weekly\")");
    write(root, "server/broker/src/test/java/c/Contract.java", "@Tag(\"long\")");
    write(root, "cli/src/test/java/d/SomeTests.java", "class SomeTests {\n  @Test");
    write(
        root,
        "cli/src/test/java/d/OneTest.java",
        "class OneTest {\n  static class In {\n    @Test");
    write(
        root,
        "cli/src/test/java/d/DeepTest.java",
        "class DeepTest {\n  static class In {\n    class Deep {\n      @Test");
    write(
        root,
        "cli/src/test/java/d/HeirTest.java",
        "class HeirTest {\n  abstract static class Base {\n    @Test\n  static class In extends Base {");
    write(root, "cli/src/test/java/d/Heir.java", "class Heir\n    extends SomeTests {}");
    write(
        root,
        "cli/src/test/java/d/HidingTest.java",
        "class HidingTest {\n  @Test\n  void a() {}\n\n    @Override\n    void a() {}");
    write(root, "cli/src/test/java/d/TwoTest.java", "class TwoTest {}\nclass OtherTest {\n  @Test");
    write(
        root,
        "cli/src/test/java/d/BaseTest.java",
        "@Tag(LONG)\nabstract class BaseTest {\n  @Test");
    write(root, "cli/src/test/java/d/ArgsTest.java", "class ArgsTest {\n  @ValueSource(ints = 1)");
    write(root, "cli/src/test/java/d/MixTest.java", "interface MixTest {\n  @Test");
    write(root, "cli/src/test/java/d/Named.java", "class Named {\n  @org.junit.jupiter.api.Test");
    write(root, "cli/src/test/java/d/FullTest.java", "@org.junit.jupiter.api.Tag(\"long\")");
    write(root, "cli/src/test/java/d/ParentTest.java", "@Tag(\"chaos\")\nclass ParentTest {}");
    write(root, "cli/src/test/java/d/ChildTest.java", "class ChildTest extends ParentTest {}");
    for (int i = 0; i < MAX_TYPES_IN_A_PACKAGE; i++) {
      write(root, "server/broker/src/test/java/b/T" + i + ".java", "");
    }
    assertThat(violations(read(root)))
        .satisfiesExactlyInAnyOrder(
            each ->
                assertThat(each)
                    .startsWith("Core in server/broker imports from the feature server/queue"),
            each -> assertThat(each).startsWith("CoreTest has the unknown tag weekly"),
            each -> assertThat(each).startsWith("SomeTests has a test that never runs"),
            each -> assertThat(each).startsWith("OneTest has a test that never runs"),
            each -> assertThat(each).startsWith("DeepTest has a test that never runs"),
            each -> assertThat(each).startsWith("HeirTest has a test that never runs"),
            each -> assertThat(each).startsWith("Heir has a test that never runs"),
            each -> assertThat(each).startsWith("HidingTest overrides the test a"),
            each -> assertThat(each).startsWith("TwoTest has a test that never runs"),
            each -> assertThat(each).startsWith("ArgsTest has arguments for no test"),
            each -> assertThat(each).startsWith("MixTest has a test that never runs"),
            each -> assertThat(each).startsWith("Named has a test that never runs"),
            each -> assertThat(each).startsWith("BaseTest has a test"),
            each -> assertThat(each).startsWith("BaseTest has a tag"),
            each -> assertThat(each).startsWith("FullTest has a tag"),
            each -> assertThat(each).startsWith("Contract has the tag long"),
            each -> assertThat(each).startsWith("ChildTest inherits the tag chaos"),
            each ->
                assertThat(each).startsWith("The test package b in server/broker has 41 types"));
  }

  private static void write(Path root, String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text);
  }

  private static List<String> violations(List<Source> sources) {
    List<String> violations = new ArrayList<>();
    Map<String, String> features = featuresByPackage(sources);
    Map<String, Integer> sizes = new TreeMap<>();
    List<String> parents =
        sources.stream()
            .filter(each -> each.isTest && typesWithTests(each).contains(each.name))
            .map(Source::name)
            .toList();
    for (Source source : sources) {
      if (source.isTest) {
        sizes.merge(source.packageName + " in " + source.module, 1, Integer::sum);
        checkTags(source, violations);
        checkInheritedTags(source, sources, violations);
        checkTestClasses(source, sources, parents, violations);
        checkArguments(source, violations);
        checkOverrides(source, sources, parents, violations);
      } else if (!USERS_OF_FEATURES.contains(source.module)) {
        checkImports(source, features, violations);
      }
    }
    sizes.forEach(
        (name, size) -> {
          if (size > MAX_TYPES_IN_A_PACKAGE) {
            violations.add(
                "The test package %s has %d types, and the maximum is %d. Split it by subject."
                    .formatted(name, size, MAX_TYPES_IN_A_PACKAGE));
          }
        });
    return violations;
  }

  private static void checkImports(
      Source source, Map<String, String> features, List<String> violations) {
    for (Matcher imported = IMPORT.matcher(source.text); imported.find(); ) {
      String feature = features.get(imported.group(1));
      // A feature's folder may have a module for its large libraries.
      if (feature != null && !(source.module + "/").startsWith(feature + "/")) {
        violations.add(
            "%s in %s imports from the feature %s. Let the feature register a hook instead."
                .formatted(source.name, source.module, feature));
      }
    }
  }

  /// `build/test` finds the tests of a part by the text of their tag, in classes named `*Test`.
  private static void checkTags(Source source, List<String> violations) {
    if (source.text.lines().anyMatch(UNUSUAL_TAG.asMatchPredicate())) {
      violations.add(source.name + " has a tag that no part finds. Write it as @Tag(\"name\").");
    }
    for (Matcher tag = TAG.matcher(source.text); tag.find(); ) {
      if (!TAGS.contains(tag.group(1))) {
        violations.add(
            "%s has the unknown tag %s. Use a part of build/test, or slow."
                .formatted(source.name, tag.group(1)));
      } else if (!tag.group(1).equals("slow") && !source.name.endsWith("Test")) {
        violations.add(
            "%s has the tag %s, where no part finds it. Tag the test classes."
                .formatted(source.name, tag.group(1)));
      }
    }
  }

  /// JUnit gives a class the tags of its superclass, but `build/test` would not find it by them.
  private static void checkInheritedTags(Source source, List<Source> all, List<String> violations) {
    for (Matcher parent = SUPERCLASS.matcher(source.text); parent.find(); ) {
      all.stream()
          .filter(each -> each.isTest && each.name.equals(parent.group(1)))
          .flatMap(each -> TAG.matcher(each.text).results())
          .filter(tag -> !tag.group(1).equals("slow") && !source.text.contains(tag.group()))
          .map(
              tag ->
                  "%s inherits the tag %s, where no part finds it. Repeat the tag."
                      .formatted(source.name, tag.group(1)))
          .forEach(violations::add);
    }
  }

  /// JUnit ignores a method that has only arguments. The formatter puts a blank line before each.
  private static void checkArguments(Source source, List<String> violations) {
    for (String member : source.text.split("\n\n", -1)) {
      if (ARGUMENTS.matcher(member).find() && !member.contains("@Parameterized")) {
        violations.add(source.name + " has arguments for no test. Add @ParameterizedTest.");
      }
    }
  }

  /// JUnit runs neither a test that is overridden without its annotation, nor the override.
  private static void checkOverrides(
      Source source, List<Source> all, List<String> parents, List<String> violations) {
    List<String> overrides = methods(source, false);
    if (overrides.isEmpty()) {
      return;
    }
    List<String> supertypes =
        SUPERTYPE.matcher(source.text).results().map(each -> each.group(1)).toList();
    all.stream()
        .filter(
            each ->
                each.equals(source)
                    || (supertypes.contains(each.name) && parents.contains(each.name)))
        .flatMap(each -> methods(each, true).stream())
        .filter(overrides::contains)
        .map(
            name -> "%s overrides the test %s. Repeat its annotation.".formatted(source.name, name))
        .forEach(violations::add);
  }

  /// The names of the tests, or of the overrides that are none.
  private static List<String> methods(Source source, boolean areTests) {
    return Stream.of(source.text.split("\n\n", -1))
        .filter(member -> member.lines().anyMatch(TEST_METHOD.asMatchPredicate()) == areTests)
        .filter(member -> areTests || member.contains("@Override"))
        .flatMap(member -> VOID_METHOD.matcher(member).results().limit(1))
        .map(method -> method.group(1))
        .toList();
  }

  /// Finds tests in classes that nothing runs. The formatter's indentation shows a method's class.
  ///
  /// @param parents the top-level types that have tests
  private static void checkTestClasses(
      Source source, List<Source> all, List<String> parents, List<String> violations) {
    Set<String> withTests = typesWithTests(source);
    withTests.addAll(parents);
    String unwrapped = source.text.replaceAll("\n +(extends|implements) ", " $1 ");
    Map<Integer, Boolean> runsByIndent = new TreeMap<>();
    for (String line : unwrapped.lines().toList()) {
      int indent = line.length() - line.stripLeading().length();
      Matcher type = TYPE.matcher(line);
      boolean isLost;
      if (type.matches()) {
        boolean isFound =
            indent == 0
                ? type.group(3).equals(source.name) && source.name.matches(".*(Test|IT)")
                : !line.contains("static ") && runsByIndent.getOrDefault(indent - 2, true);
        boolean isInterface = type.group(2).equals("interface");
        String heir = (isInterface ? "implements " : "extends ") + type.group(3);
        runsByIndent.put(
            indent,
            isInterface || line.contains("abstract ")
                ? all.stream().anyMatch(each -> each.text.contains(heir))
                : isFound);
        boolean isHeir =
            SUPERTYPE
                .matcher(line.replaceFirst("\\(.*\\)", ""))
                .results()
                .anyMatch(each -> withTests.contains(each.group(1)));
        if (isHeir) {
          withTests.add(type.group(3));
        }
        isLost = isHeir && !runsByIndent.get(indent);
      } else {
        isLost =
            TEST_METHOD.matcher(line).matches() && !runsByIndent.getOrDefault(indent - 2, true);
      }
      if (isLost) {
        violations.add(
            "%s has a test that never runs. Put it into the class of a file *Test.java, or into a @Nested class."
                .formatted(source.name));
      }
    }
  }

  private static Set<String> typesWithTests(Source source) {
    Set<String> found = new TreeSet<>();
    Map<Integer, String> typesByIndent = new TreeMap<>();
    for (String line : source.text.lines().toList()) {
      int indent = line.length() - line.stripLeading().length();
      Matcher type = TYPE.matcher(line);
      if (type.matches()) {
        typesByIndent.put(indent, type.group(3));
      } else if (TEST_METHOD.matcher(line).matches() && typesByIndent.containsKey(indent - 2)) {
        found.add(typesByIndent.get(indent - 2));
      }
    }
    return found;
  }

  private static Map<String, String> featuresByPackage(List<Source> sources) {
    List<Source> main = sources.stream().filter(source -> !source.isTest).toList();
    List<String> modules =
        main.stream()
            .filter(source -> FEATURE.matcher(source.text).find())
            .map(Source::module)
            .toList();
    Map<String, String> features = new TreeMap<>();
    main.stream()
        .filter(source -> modules.contains(source.module))
        .forEach(source -> features.put(source.packageName, source.module));
    return features;
  }

  private static List<Source> read(Path root) throws IOException {
    List<Source> sources = new ArrayList<>();
    for (Path file : SourceFiles.in(root)) {
      Matcher name = SOURCE.matcher(root.relativize(file).toString());
      if (name.matches()) {
        sources.add(
            new Source(
                name.group(1),
                name.group(2).equals("test"),
                name.group(3).replace('/', '.'),
                name.group(4),
                Files.readString(file)));
      }
    }
    return sources;
  }
}
