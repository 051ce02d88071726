import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Samples that each break one rule, and similar ones that are allowed.
final class RulesTest {
  private static final Pattern PACKAGE = Pattern.compile("package ([\\w.]+);");
  private static final Pattern TYPE = Pattern.compile("(?:class|interface|record) (\\w+)");

  @TempDir private Path target;

  @Test
  void packagesInACircle() throws IOException {
    compile(
        "package a; public class One { b.Two two; }",
        "package a; public class Other {}",
        "package b; public class Two { c.Three[] threes; }",
        "package c; public class Three { java.util.List<a.Other> others; }");
    assertThat(check())
        .singleElement()
        .asString()
        .contains("a, b, c", "where a uses b", "a.One -> b.Two");
  }

  @Test
  void aCrowdedPackage() throws IOException {
    compile(
        IntStream.range(0, 40)
            .mapToObj(i -> "package a; class T%d { class Nested {} }".formatted(i))
            .toArray(String[]::new));
    assertThat(check()).isEmpty();
    compile("package a; class OneMore {}");
    assertThat(check()).singleElement().asString().contains("Package a has 41 types");
  }

  @Test
  void aKnot() throws IOException {
    compile(
        "class A { B b; }",
        "class B { C c() { return null; } }",
        "class C { void d(D d) {} }",
        "class D { Object e = new E(); }",
        "class E { Object f = F.class; }",
        "class F { void a() { A.class.getName(); } class Nested { B b; } }");
    assertThat(check()).singleElement().asString().contains("A, B, C, D, E, F", "where B uses C");
  }

  @Test
  void listsOfKindsTieNoKnot() throws IOException {
    compile(
        "sealed interface Kind permits A, B, C, D, E {}",
        "record A() implements Kind {}",
        "record B() implements Kind {}",
        "record C() implements Kind {}",
        "record D() implements Kind {}",
        "record E() implements Kind {}");
    assertThat(check()).isEmpty();
  }

  @Test
  void listsOfSubcommandsTieNoKnot() throws IOException {
    compile(
        """
        package picocli;
        public class CommandLine {
          @java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME)
          public @interface Command { Class<?>[] subcommands(); }
        }
        """,
        """
        @picocli.CommandLine.Command(subcommands = {A.class, B.class, C.class, D.class, E.class})
        class Top {}
        """,
        "class A { Top top; }",
        "class B { Top top; }",
        "class C { Top top; }",
        "class D { Top top; }",
        "class E { Top top; }");
    assertThat(check()).isEmpty();
  }

  @Test
  void waysPastTheDoors() throws IOException {
    compile(
        "class A { long now = System.nanoTime(); }",
        "class B { java.util.function.Supplier<?> id = java.util.UUID::randomUUID; }",
        "class C extends Thread {}",
        "class D { boolean b = java.nio.file.Files.exists(java.nio.file.Path.of(\"x\")); }",
        "class E { java.net.Socket socket = new java.net.Socket(); }",
        """
        class F {
          void f(java.util.concurrent.locks.Lock lock) throws Exception {
            lock.tryLock(1, java.util.concurrent.TimeUnit.SECONDS);
          }
        }
        """);
    assertThat(check())
        .containsExactly(
            "A calls java.lang.System.nanoTime, bypassing the door CLOCK.",
            "B calls java.util.UUID.randomUUID, bypassing the door ENTROPY.",
            "C calls java.lang.Thread.<init>, bypassing the door TASKS.",
            "D calls java.nio.file.Files.exists, bypassing the door DISK.",
            "E calls java.net.Socket.<init>, bypassing the door NET.",
            "F calls java.util.concurrent.locks.Lock.tryLock, bypassing the door CLOCK.");
  }

  @Test
  void lessCommonWaysPastTheDoors() throws IOException {
    compile(
        """
        class A {
          void f(Thread thread) throws Exception {
            java.util.concurrent.TimeUnit.SECONDS.sleep(1);
            thread.join(java.time.Duration.ZERO);
            java.time.InstantSource.system();
            java.util.random.RandomGenerator.getDefault();
            new java.io.PrintWriter("file");
            new java.util.Scanner(java.nio.file.Path.of("file"));
          }
        }
        """);
    assertThat(check()).hasSize(6).allMatch(each -> each.contains("bypassing the door"));
  }

  @Test
  void whatNeedsNoDoor() throws IOException {
    compile(
        """
        class A {
          void f(java.util.concurrent.locks.Lock lock) {
            lock.lock();
            Thread.currentThread().interrupt();
            new java.util.SplittableRandom(7).nextInt();
            java.util.concurrent.TimeUnit.DAYS.convert(1, java.util.concurrent.TimeUnit.HOURS);
            java.nio.file.Path.of("a").resolve("b");
          }
        }
        """,
        "package io.millrace.host.jdk; class Door { long now = System.nanoTime(); }");
    assertThat(check()).isEmpty();
  }

  @Test
  void aDefaultOverASealedType() throws IOException {
    compile(
        "sealed interface Kind { record One(Kind k) implements Kind {} record Two() implements Kind {} }",
        """
        class A {
          int f(Kind kind) {
            return switch (kind) { case Kind.One one -> 1; default -> 2; };
          }
        }
        """);
    assertThat(check()).singleElement().asString().contains("A.f", "Kind");
  }

  @Test
  void switchesThatTheCompilerCompletes() throws IOException {
    compile(
        "sealed interface Kind { record One(Kind k) implements Kind {} record Two() implements Kind {} }",
        """
        class A {
          int f(Kind kind) {
            return switch (kind) {
              case Kind.One(Kind.One k) -> 1;
              case Kind.One(Kind.Two k) -> 2;
              case Kind.Two two -> 3;
            };
          }
          int g(Object any) {
            return switch (any) { case Kind.One one -> 1; default -> 2; };
          }
          int h(java.lang.constant.ConstantDesc jdks) {
            return switch (jdks) { case String text -> 1; default -> 2; };
          }
          int i(int number) {
            return switch (number) { case 1 -> 1; default -> 2; };
          }
        }
        """);
    assertThat(check()).isEmpty();
  }

  @Test
  void aLongConstructor() throws IOException {
    compile(
        "record A(int a, int b, int c, int d, int e, int f, int g, int h, int i) {}",
        "record B(int a, int b, int c, int d, int e, int f, int g, int h) {}",
        "enum C { ONE(1, 1, 1, 1, 1, 1, 1, 1); C(int a, int b, int c, int d, int e, int f, int g, int h) {} }");
    assertThat(check()).singleElement().asString().contains("A has", "9 parameters");
  }

  @Test
  void generatedCodeIsExempt() throws IOException {
    compile("package a; class A { long now = System.nanoTime(); }");
    Path source = target.resolve("generated-sources/some/a/A.java");
    Files.createDirectories(source.getParent());
    Files.writeString(source, "");
    assertThat(check()).isEmpty();
  }

  private List<String> check() throws IOException {
    return Rules.check(target, "");
  }

  /// Compiles sources into `target/classes`, as Maven does.
  private void compile(String... sources) throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of("-parameters", "-proc:none", "-d", target.resolve("classes").toString()));
    for (String source : sources) {
      Path folder = target.resolve("src").resolve(group(PACKAGE, source).replace('.', '/'));
      Files.createDirectories(folder);
      Path file = folder.resolve(group(TYPE, source) + ".java");
      arguments.add(Files.writeString(file, source).toString());
    }
    int result =
        ToolProvider.findFirst("javac")
            .orElseThrow()
            .run(System.out, System.err, arguments.toArray(String[]::new));
    assertThat(result).isZero();
  }

  private static String group(Pattern pattern, String source) {
    Matcher matcher = pattern.matcher(source);
    return matcher.find() ? matcher.group(1) : "";
  }
}
