package io.millrace.interop.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.peer.Repository;
import io.millrace.client.Client;
import io.millrace.interop.BrokerProcessExtension;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Compiles each example of the pages on the Java client, with the imports that they show. If a
/// page says what an example prints, it is run and compared.
@Timeout(600)
@Tag("interop")
final class ClientExamplesTest {
  @RegisterExtension static final BrokerProcessExtension BROKER = BrokerProcessExtension.with();

  private static final Pattern EXAMPLE =
      Pattern.compile(
          "```java\n((?:import [^\n]*\n)*)(.*?)```\n(?:\n```\n(.*?)```)?", Pattern.DOTALL);

  @TempDir Path folder;

  @TestFactory
  List<DynamicTest> theExamplesPrintWhatThePagesSay() throws Exception {
    List<DynamicTest> tests = new ArrayList<>();
    String imports = "";
    for (String page :
        List.of("java.md", "java-groups.md", "java-queues.md", "java-observability.md")) {
      Matcher examples =
          EXAMPLE.matcher(Files.readString(Repository.find().root().resolve("docs/" + page)));
      while (examples.find()) {
        String code = examples.group(2).strip();
        if (code.isEmpty()) {
          imports += examples.group(1);
          continue;
        }
        String source = source(imports + examples.group(1), code);
        String printed = examples.group(3);
        tests.add(
            DynamicTest.dynamicTest(
                page + ": " + code.lines().findFirst().orElseThrow(),
                () -> {
                  compile(source);
                  if (printed != null) {
                    assertThat(run()).isEqualTo(printed);
                  }
                }));
      }
    }
    assertThat(tests).hasSize(25);
    return tests;
  }

  private static String source(String imports, String code) {
    // Some examples have a client of their own.
    String parameter = code.contains("Client.connect") ? "other" : "client";
    return "%spublic class Example { public static void run(Client %s) throws Exception {%n%s%n}}"
        .formatted(imports, parameter, code.replace("127.0.0.1:9092", BROKER.bootstrap()));
  }

  private String run() throws Exception {
    PrintStream before = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    try (URLClassLoader loader = new URLClassLoader(new java.net.URL[] {folder.toUri().toURL()});
        Client client = Client.connect(BROKER.bootstrap())) {
      System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
      loader.loadClass("Example").getMethod("run", Client.class).invoke(null, client);
    } finally {
      System.setOut(before);
    }
    return printed.toString(StandardCharsets.UTF_8);
  }

  private void compile(String source) {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    var file =
        new SimpleJavaFileObject(URI.create("string:///Example.java"), JavaFileObject.Kind.SOURCE) {
          @Override
          public CharSequence getCharContent(boolean ignoresErrors) {
            return source;
          }
        };
    List<String> options =
        List.of(
            "-proc:none", "-d", folder.toString(), "-cp", System.getProperty("java.class.path"));
    boolean isGood = compiler.getTask(null, null, null, options, null, List.of(file)).call();
    assertThat(isGood).as("the example compiles:\n%s", source).isTrue();
  }
}
