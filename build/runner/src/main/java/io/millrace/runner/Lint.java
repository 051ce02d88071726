package io.millrace.runner;

import java.io.IOException;
import java.io.StringWriter;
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
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/// Compiles modules again with all warnings, Error Prone and NullAway. One JVM does all modules,
/// and has the checks on its own class path, so that they are loaded and compiled only once.
public final class Lint {
  private static final List<String> OPTIONS =
      List.of(
          // processing, classfile and path speak of jars and folders, not of this code.
          "-Xlint:all,-processing,-classfile,-path",
          "-Werror",
          // A link in a comment to a class or member that does not exist is an error.
          "-Xdoclint:reference/private",
          "-XDcompilePolicy=simple",
          "--should-stop=ifError=FLOW",
          "-XDaddTypeAnnotationsToSymbol=true",
          "-Xplugin:ErrorProne -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -Xep:UnusedVariable:ERROR");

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
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter findings = new StringWriter();
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      return compiler
          .getTask(findings, files, null, options, null, files.getJavaFileObjectsFromPaths(sources))
          .call();
    } finally {
      System.out.print(findings);
    }
  }
}
