package io.millrace.runner;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs small projects, to show that nothing which fails can pass.
@Tag("slow")
@Timeout(600)
final class RunnerTest {
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  @TempDir private Path root;

  private record Result(int exitCode, String output) {}

  @BeforeEach
  void writeProject() throws IOException {
    String pom = Files.readString(Path.of("../../pom.xml"));
    write(
        "pom.xml",
        pom.replaceFirst("(?s)<modules>.*</modules>", "<modules><module>a</module></modules>"));
    write("a/pom.xml", "<project/>");
    write("a/target/test.classpath", CLASS_PATH);
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text);
  }

  /// Strings in `body` have single quotes, so that the runner does not take its tags for those of
  /// this class.
  private void compile(String name, String body) throws IOException {
    String file = "a/src/test/java/" + name + ".java";
    write(
        file,
        "import org.junit.jupiter.api.*; class %s { %s }".formatted(name, body.replace('\'', '"')));
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(
                    null,
                    null,
                    null,
                    "-proc:none",
                    "-cp",
                    CLASS_PATH,
                    "-d",
                    root.resolve("a/target/test-classes").toString(),
                    root.resolve(file).toString()))
        .isZero();
  }

  private Result run(String... arguments) throws Exception {
    var output = new ByteArrayOutputStream();
    int exitCode =
        Runner.run(
            root,
            List.of(arguments),
            Instant.now(),
            new PrintStream(output, true, StandardCharsets.UTF_8));
    return new Result(exitCode, output.toString(StandardCharsets.UTF_8));
  }

  @Test
  void failuresOfTestsAndOfTheirSetUpCount() throws Exception {
    compile("OneTest", "@Test void good() {} @Test void bad() { assert false : 'no luck'; }");
    compile(
        "TwoTest",
        "@BeforeAll static void start() { throw new Error('no start'); } @Test void good() {}");
    Result result = run("default");
    assertThat(result.exitCode).isEqualTo(1);
    assertThat(result.output)
        .contains("OneTest#bad", "no luck", "no start", "default FAILED", "3 tests, 2 failed");
  }

  @Test
  void anAssertionThatFailsInAnotherThreadCounts() throws Exception {
    compile(
        "OneTest",
        "@Test void starts() throws Exception { Thread.ofVirtual().name('other').start(() -> { throw new IllegalStateException(new AssertionError('no luck')); }).join(); }");
    Result result = run("default");
    assertThat(result.exitCode).isEqualTo(1);
    assertThat(result.output).contains("thread 'other'", "no luck", "default FAILED");
  }

  @Test
  void aFailureWhoseMessageThrowsCounts() throws Exception {
    compile(
        "OneTest",
        "static class Mute extends AssertionError { public String getMessage() { throw new LinkageError(); } }"
            + " @Test void here() { throw new Mute(); }"
            + " @Test void there() throws Exception { Thread.ofVirtual().name('other').start(this::here).join(); }");
    Result result = run("default");
    assertThat(result.exitCode).isEqualTo(1);
    assertThat(result.output).contains("OneTest#here", "thread 'other'");
  }

  @Test
  void aSuppressedAssertionAndAFactoryWithoutTestsCount() throws Exception {
    compile(
        "OneTest",
        "@Test void starts() throws Exception { Thread.ofVirtual().name('other').start(() -> { var e = new IllegalStateException(); e.addSuppressed(new AssertionError('no luck')); throw e; }).join(); }"
            + " @TestFactory java.util.List<DynamicTest> none() { return java.util.List.of(); }"
            + " @Test void aborts() throws Exception { try (AutoCloseable c = () -> Assertions.fail()) { Assumptions.abort(); } }"
            + " @Test void breaks() throws Exception { try (AutoCloseable c = () -> { throw new IllegalStateException(); }) { Assumptions.abort(); } }"
            + " void unmet() { throw new org.opentest4j.TestAbortedException('unmet', new AssertionError()); }"
            + " @Test void assumes() throws Exception { try (AutoCloseable c = this::unmet) { unmet(); } }"
            + " @TestFactory DynamicTest one() { return DynamicTest.dynamicTest('made', () -> {}); }");
    assertThat(run("default").output)
        .contains(
            "thread 'other'",
            "OneTest#none",
            "It has made no tests",
            "OneTest#aborts",
            "OneTest#breaks",
            "7 tests, 4 failed and 1 skipped");
  }

  @Test
  void aTestClassWithAnotherNameIsRefused() throws Exception {
    compile("OneTest", "@Test void good() {}");
    compile("TwoTests", "\n@Test void good() {}");
    Result result = run("default");
    assertThat(result.exitCode).isNotZero();
    assertThat(result.output).contains("TwoTests.java has tests that would never run");
  }

  @Test
  void aTestThatHangsIsNamedAfterItsOwnTimeout() throws Exception {
    compile(
        "OneTest",
        "@Test @Timeout(1) void hangs() { new java.util.concurrent.Semaphore(0).acquireUninterruptibly(); }");
    Result result = run("default", "-Dmillrace.hang.seconds=10");
    assertThat(result.exitCode).isEqualTo(1);
    assertThat(result.output).contains("OneTest#hangs", "It hangs");
  }

  @Test
  void aJvmThatExitsEarlyFails() throws Exception {
    compile("OneTest", "@Test void exits() { System.exit(0); }");
    Result result = run("default");
    assertThat(result.exitCode).isEqualTo(1);
    assertThat(result.output).contains("--- OneTest#exits", "exited with code 0");
  }

  @Test
  void aTestThatCannotRunFails() throws Exception {
    compile("OneTest", "@Test void good() {} @Test private void hidden() {}");

    assertThat(run("default").output).contains("default FAILED", "must not be private");
  }

  @Test
  void aPartWhoseTestsAreAllSkippedHasNotPassed() throws Exception {
    compile("OneTest", "@Test void skips() { Assumptions.abort('needs root'); }");
    Result result = run("default");
    assertThat(result.exitCode).isEqualTo(3);
    assertThat(result.output).contains("needs root").doesNotContain("passed");
  }

  @Test
  void tagsSelectTheTests() throws Exception {
    compile(
        "OneTest",
        "@Test void a() {} @Test @Tag('slow') void b() {} @Test @Tag('long') void c() {} @Test @Tag('chaos') void d() { assert false; }");
    assertThat(run("default").output).contains("default passed", "2 tests, 0 failed");
    assertThat(run("long").output).contains("long passed", "3 tests, 0 failed");
    assertThat(run("chaos").output).contains("1 tests, 1 failed");
  }

  @Test
  void anEmptySelectionIsRefused() throws Exception {
    compile("OneTest", "@Test void good() {}");
    assertThat(run("default", "-Dtest=OneTest,OnTest"))
        .isEqualTo(
            new Result(
                2, "build/test: no test class of the part 'default' matches -Dtest=OnTest\n"));
    assertThat(run("default", "-Dtest=One*#other").exitCode).isEqualTo(2);
    assertThat(run("default", "-Dtest=One*#good,One*#other").exitCode).isEqualTo(2);
    assertThat(run("default", "-Dtest=OneTest#good+other").exitCode).isEqualTo(2);
    assertThat(run("default", "-Dtest=OneTest#good").exitCode).isZero();
    assertThat(run("default", "-pl", "b").exitCode).isEqualTo(2);
    assertThat(run("chaos").exitCode).isEqualTo(2);
    assertThat(run("long", "--limit", "1h").exitCode).isEqualTo(2);
  }

  @Test
  void theTimeLimitStopsAClassAndSaysSo() throws Exception {
    compile(
        "OneTest",
        "@Test @Tag('long') void endless() throws Exception { Thread.currentThread().join(); }");
    Result result = run("long", "--limit", "0.2s");
    assertThat(result.exitCode).isEqualTo(3);
    assertThat(result.output)
        .contains("no test has ended within the time")
        .doesNotContain("passed");
  }

  @Test
  void aNamedClassOfAnotherPartIsRefused() throws Exception {
    compile("OneTest", "@Test void good() {}");
    compile("TwoTest", "@Test @Tag('chaos') void other() {}");

    Result result = run("default", "-Dtest=OneTest,TwoTest");

    assertThat(result.exitCode).isEqualTo(2);
    assertThat(result.output).contains("no test of the part 'default' matches -Dtest=TwoTest");
  }

  @Test
  void aFailureBeforeTheTimeLimitCounts() {
    Job job = new Job("a", List.of(), root, Map.of(), root, true);
    var failure = new TestEvent(TestEvent.Kind.FAILED, 0, "");
    assertThat(new Outcome(job, OptionalInt.empty(), Duration.ZERO, List.of(failure)).hasFailed())
        .isTrue();
  }

  @Test
  void lintFindsWhatEachOfItsToolsFinds() throws Exception {
    write(
        "a/src/main/java/p/A.java",
        "package p; @org.jspecify.annotations.NullMarked class A { String text() { int spare = 1; return null; } }");
    write("a/src/test/java/p/B.java", "package p;\n/// See [Gone].\nclass B {}");
    assertThat(failingLint()).contains("[UnusedVariable]", "[NullAway]", "reference not found");
  }

  @Test
  void aWarningAloneFailsLint() throws Exception {
    write("a/src/main/java/p/A.java", "package p; class A { java.util.List raw; }");
    assertThat(failingLint()).contains("warning: [rawtypes]").doesNotContain("error");
  }

  private String failingLint() throws Exception {
    Process lint =
        new ProcessBuilder(
                Job.tool("java"),
                "@" + Path.of("../rules/javac-internals.args").toAbsolutePath(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                CLASS_PATH,
                Lint.class.getName(),
                "a")
            .directory(root.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(lint.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(lint.waitFor()).as(output).isEqualTo(1);
    return output;
  }
}
