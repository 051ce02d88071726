package io.millrace.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/// Makes programs of the Java blocks of a page.
///
/// @param imports those that the page takes for granted
/// @param libraries a directory of jars
record JavaExamples(String imports, Path libraries, Path scratch) implements Rule.Runner {
  private static final Pattern IMPORTS = Pattern.compile("(?s)((?:import [^;]+;\\s*)*)(.*)");
  private static final Pattern CLASS = Pattern.compile("(?m)^(?:public )?class (\\w+)");
  private static final Pattern CLIENT = Pattern.compile("\\bclient[.,)]");

  /// Returns a whole source file. Statements get a `main` method, and a `client` if they use one.
  String source(String block) {
    String body = IMPORTS.matcher(block).replaceFirst("$2");
    String head = imports + "\n" + IMPORTS.matcher(block).replaceFirst("$1");
    if (CLASS.matcher(body).find()) {
      return head + body;
    }
    if (CLIENT.matcher(body).find() && !body.contains("Client.connect")) {
      body = "try (Client client = Client.connect(\"127.0.0.1:9092\")) {\n" + body + "\n}";
    }
    return "%spublic class Main { public static void main(String[] args) throws Exception {%n%s%n}}"
        .formatted(head, body);
  }

  static String className(String source) {
    Matcher name = CLASS.matcher(source);
    return name.find() ? name.group(1) : "Main";
  }

  /// Compiles in this JVM, which saves a second for each block.
  @Override
  public String command(String block) throws IOException {
    String source = source(block);
    String name = className(source);
    Path classes = Files.createTempDirectory(scratch, "java");
    Path file = Files.writeString(classes.resolve(name + ".java"), source);
    String classPath;
    try (Stream<Path> jars = Files.list(libraries)) {
      classPath = jars.map(Path::toString).sorted().collect(joining(":", classes + ":", ""));
    }
    var errors = new ByteArrayOutputStream();
    String[] arguments = {"-proc:none", "-cp", classPath, file.toString()};
    if (ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments) != 0) {
      throw new AssertionError("does not compile:\n" + errors.toString(UTF_8));
    }
    return "java %s -cp %s %s".formatted(Tools.JVM_FLAGS, Shell.quote(classPath), name);
  }
}
