package io.millrace.runner;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/// Compiles modules again with all warnings, Error Prone and NullAway. One JVM does all modules,
/// and has the checks on its own class path, so that they are loaded and compiled only once.
public final class Lint {
  private static final List<String> OPTIONS =
      List.of(
          // processing, classfile and path speak of jars and folders, not of this code.
          "-Xlint:all,-processing,-classfile,-path",

          // A link in a comment to a class or member that does not exist is an error.
          "-Xdoclint:reference/private",
          "-XDcompilePolicy=simple",
          "--should-stop=ifError=FLOW",
          "-XDaddTypeAnnotationsToSymbol=true",
          "-Xplugin:ErrorProne -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -Xep:UnusedVariable:ERROR"
              // The first asks for Guava's types, and the second is a matter of style.
              + " -Xep:MixedMutabilityReturnType:OFF -Xep:IfChainToSwitch:OFF");

  private Lint() {}

  /// The arguments are the folders of the modules.
  public static void main(String[] names)
      throws IOException, InterruptedException, ExecutionException {
    Project project = Project.read(Path.of("").toAbsolutePath(), Map.of());
    List<Callable<Boolean>> tasks = new ArrayList<>();
    for (String name : names) {
      BuiltModule module = project.module(name);
      String release = module.property("maven.compiler.release");
      String testRelease = module.properties().getOrDefault("maven.compiler.testRelease", release);
      if (!module.properties().containsKey("lint.skip")) {
        tasks.add(() -> check(module, module.mainSources(), release));
        tasks.add(() -> check(module, module.testSources(), testRelease));
      }
    }
    boolean isClean = true;
    try (ExecutorService pool =
        Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors())) {
      for (Future<Boolean> each : pool.invokeAll(tasks)) {
        isClean &= each.get();
      }
    }
    System.exit(isClean ? 0 : 1);
  }

  /// Prints the findings, and returns whether there are none.
  private static boolean check(BuiltModule module, List<Path> sources, String release)
      throws IOException {
    if (sources.isEmpty()) {
      return true;
    }
    List<String> options = new ArrayList<>(OPTIONS);
    options.addAll(List.of("--release", release, "-cp", module.classPath(), "-sourcepath", ""));
    options.addAll(
        List.of("-d", Files.createDirectories(module.target().resolve("lint")).toString()));
    // Error Prone looks for NullAway only on this path.
    options.addAll(List.of("-processorpath", System.getProperty("java.class.path"), "-proc:none"));
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    var findings = new DiagnosticCollector<JavaFileObject>();
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      boolean isCompiled =
          compiler
              .getTask(
                  null, files, findings, options, null, files.getJavaFileObjectsFromPaths(sources))
              .call();
      findings.getDiagnostics().forEach(System.out::println);
      // With -Werror, Error Prone would stop after the first file that has a warning.
      return isCompiled
          && findings.getDiagnostics().stream()
              .allMatch(each -> each.getKind() == Diagnostic.Kind.NOTE);
    }
  }
}
