package io.millrace.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Client;
import io.millrace.nodes.Repository;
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
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Compiles each example of the page on the Java client, runs it, and compares what it prints with
/// what the page says.
@Timeout(120)
final class ClientExamplesTest {
  @RegisterExtension static final BrokerProcessExtension BROKER = BrokerProcessExtension.with();

  private static final Pattern EXAMPLE =
      Pattern.compile("```java\n(.*?)```\n\n```\n(.*?)```", Pattern.DOTALL);
  private static final String BEFORE =
      """
      import io.millrace.client.*;
      import io.millrace.client.admin.*;
      import io.millrace.client.record.*;
      import io.millrace.client.work.*;
      import io.millrace.protocol.TopicPartition;
      import java.time.*;
      import java.util.*;
      import java.util.concurrent.*;
      public class Example {
        public static void run(Client client) throws Exception {
      """;

  @TempDir Path folder;

  @TestFactory
  List<DynamicTest> theExamplesPrintWhatThePageSays() throws Exception {
    String page = Files.readString(Repository.find().root().resolve("docs/java.md"));
    List<DynamicTest> tests = new ArrayList<>();
    Matcher examples = EXAMPLE.matcher(page);
    while (examples.find()) {
      String code = examples.group(1);
      String printed = examples.group(2);
      tests.add(
          DynamicTest.dynamicTest(
              code.lines().findFirst().orElse(""), () -> assertThat(run(code)).isEqualTo(printed)));
    }
    assertThat(tests).hasSize(13);
    return tests;
  }

  private String run(String code) throws Exception {
    boolean isWhole = code.contains("Client.connect");
    // The first example has a client of its own.
    String body = isWhole ? "{\n" + code + "}\n" : code;
    String source = BEFORE.replace("Client client", isWhole ? "Client other" : "Client client");
    compile(source + body.replace("127.0.0.1:9092", BROKER.bootstrap()) + "}}");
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
        List.of("-d", folder.toString(), "-cp", System.getProperty("java.class.path"));
    boolean isGood = compiler.getTask(null, null, null, options, null, List.of(file)).call();
    assertThat(isGood).as("the example compiles:\n%s", source).isTrue();
  }
}
