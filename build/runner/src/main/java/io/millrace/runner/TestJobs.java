package io.millrace.runner;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Plans the JVMs that run the tests of a part. They get the flags, variables and properties that
/// the root POM gives to Surefire, so a test does the same under `mvn test`.
record TestJobs(Project project, Options options, Path logs) {
  private static final String SUREFIRE =
      "build/plugins/plugin[artifactId='maven-surefire-plugin']/configuration/";
  private static final String RULES = "build/rules";
  private static final Pattern TEST_FILE = Pattern.compile(".*(Test|IT)\\.java");

  private static final Pattern TEST_METHOD =
      Pattern.compile("(?m)^ *@(Test|ParameterizedTest|RepeatedTest|TestFactory)\\b");

  /// The texts by which a test class shows that it does more in the part `long`.
  private static final List<String> LONGER =
      List.of("@Tag(\"long\")", "\"millrace.rounds\"", "Series.count(", "Series.sample(");

  /// @param bytes the size of its source
  private record TestClass(BuiltModule module, String name, int bytes) {}

  List<Job> plan() throws IOException {
    List<TestClass> classes = find();
    List<Job> jobs = new ArrayList<>();
    if (options.part().equals("long")) {
      // Each class is a job, so that a run with a time limit can begin with any of them.
      Collections.shuffle(classes, new SplittableRandom(options.start()));
      for (TestClass each : classes) {
        jobs.add(job(each.name.replaceFirst("^io\\.millrace\\.", ""), List.of(each)));
      }
      return jobs;
    }
    Map<String, List<TestClass>> byModule =
        classes.stream()
            .collect(
                Collectors.groupingBy(
                    each -> each.module.name(), TreeMap::new, Collectors.toList()));
    // The longest modules begin first, so that none runs alone at the end.
    for (List<TestClass> each :
        byModule.values().stream()
            .sorted(Comparator.comparingLong(TestJobs::weight).reversed())
            .toList()) {
      jobs.add(job(each.getFirst().module.name(), each));
    }
    return jobs;
  }

  /// Estimates how long classes of one module take, relative to others.
  private static long weight(List<TestClass> classes) {
    return classes.stream().mapToLong(TestClass::bytes).sum()
        * Long.parseLong(classes.getFirst().module.property("tests.weight"));
  }

  private List<TestClass> find() throws IOException {
    List<TestClass> classes = new ArrayList<>();
    for (BuiltModule module : project.select(options)) {
      for (Path file : module.testSources()) {
        if (TEST_FILE.matcher(file.toString()).matches()) {
          String source = Files.readString(file);
          String name =
              module
                  .testRoot()
                  .relativize(file)
                  .toString()
                  .replaceFirst("\\.java$", "")
                  .replace(File.separatorChar, '.');
          if (mayBeInPart(source)) {
            classes.add(new TestClass(module, name, source.length()));
          }
        } else if (hasOwnTests(Files.readString(file))) {
          throw new UsageException(
              "%s has tests that would never run: its name must end in Test".formatted(file));
        }
      }
    }
    if (options.properties().containsKey("test")) {
      List<TestPattern> patterns = TestPattern.parse(patterns());
      for (TestPattern pattern : patterns) {
        if (classes.stream().noneMatch(each -> pattern.matches(each.name))) {
          throw new UsageException(
              "no test class of the part '%s' matches -Dtest=%s"
                  .formatted(options.part(), pattern.text()));
        }
      }
      classes.removeIf(each -> patterns.stream().noneMatch(pattern -> pattern.matches(each.name)));
    } else if (options.part().equals("module")
        && classes.stream().noneMatch(each -> each.module.name().equals(RULES))) {
      // It finds the tests that JUnit would pass over, such as those of a static nested class.
      classes.add(new TestClass(project.module(RULES), "LayoutTest", 0));
    }
    return classes;
  }

  private static boolean hasOwnTests(String source) {
    return TEST_METHOD.matcher(source).find() && !source.contains("abstract class ");
  }

  private String patterns() {
    return options.properties().getOrDefault("test", "*");
  }

  /// Reading the source saves the JVMs of modules that have no test of the part.
  private boolean mayBeInPart(String source) {
    return switch (options.part()) {
      case "default", "module", "quick" -> true;
      case "long" -> LONGER.stream().anyMatch(source::contains);
      default -> source.contains("@Tag(\"" + options.part() + "\")");
    };
  }

  private String tagExpression(BuiltModule module) {
    List<String> excluded =
        new ArrayList<>(List.of(module.property("tests.left.out").split(",", -1)));
    switch (options.part()) {
      case "default", "module" -> {}
      case "quick" -> excluded.add("slow");
      case "long" -> excluded.remove("long");
      default -> {
        return options.part();
      }
    }
    excluded.remove("");
    return excluded.isEmpty() ? "any() | none()" : "!(" + String.join("|", excluded) + ")";
  }

  private Job job(String name, List<TestClass> classes) throws IOException {
    BuiltModule module = classes.getFirst().module;
    Path log = logs.resolve(name.replace('/', '-') + ".log");
    List<String> command = new ArrayList<>();
    options.wrapper().ifPresent(command::add);
    command.add(Job.tool("java"));
    command.addAll(
        List.of(
            module
                .resolve(project.pom().texts(SUREFIRE + "argLine").getFirst())
                .strip()
                .split("\\s+", -1)));
    Map<String, String> properties = configured("systemPropertyVariables", module);
    // JUnit only warns of a test that it cannot run, such as a private method.
    properties.put("junit.platform.discovery.issue.severity.critical", "WARNING");
    if (options.limit().isPresent()) {
      // Otherwise the last tests of a class that takes longer than the limit would never run.
      properties.put(
          "junit.jupiter.testmethod.order.default", "org.junit.jupiter.api.MethodOrderer$Random");
      properties.put("junit.jupiter.execution.order.random.seed", Long.toString(options.start()));
    }
    properties.putAll(options.properties());
    properties.forEach((key, value) -> command.add("-D" + key + "=" + value));
    String classPath =
        module.classPath() + File.pathSeparator + System.getProperty("java.class.path");
    // The runner has no JUnit on its own class path, so it cannot load that class.
    command.addAll(List.of("-ea", "-cp", classPath, "io.millrace.runner.TestJvm"));
    command.addAll(
        List.of(TestEvent.fileBeside(log).toString(), tagExpression(module), patterns()));
    classes.forEach(each -> command.add(each.name));
    return new Job(
        name, command, module.directory(), configured("environmentVariables", module), log, true);
  }

  private Map<String, String> configured(String element, BuiltModule module) {
    Map<String, String> values = project.pom().children(SUREFIRE + element);
    values.replaceAll((_, value) -> module.resolve(value));
    return values;
  }
}
