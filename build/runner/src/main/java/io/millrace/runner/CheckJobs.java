package io.millrace.runner;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Plans the checks: lint and null checks, the format, the rules of the code, and the API
/// reference. None of them changes a class file, so they can run beside tests.
record CheckJobs(Project project, Options options, Path logs) {
  private static final List<String> SHORT_LIVED =
      List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  /// The optimizing compiler pays only for more modules than these.
  private static final int FEW_MODULES = 8;

  List<Job> plan() throws IOException {
    List<BuiltModule> modules = project.select(options);
    List<String> names = modules.stream().map(BuiltModule::name).toList();
    List<Job> jobs = new ArrayList<>();
    List<String> lintFlags =
        modules.size() <= FEW_MODULES ? SHORT_LIVED : List.of("-XX:+UseParallelGC", "-Xms2g");
    jobs.add(java("lint", lintFlags, "build/runner", Lint.class.getName(), names));

    List<String> format = new ArrayList<>(List.of("check"));
    format.addAll(options.modules().isEmpty() ? List.of() : names);
    jobs.add(java("format", SHORT_LIVED, "build/rules", "Format", format));

    List<String> rules = new ArrayList<>();
    for (BuiltModule module : modules) {
      if (!module.mainSources().isEmpty()) {
        rules.addAll(List.of(module.target().toString(), module.classPath()));
      }
    }
    jobs.add(java("rules", SHORT_LIVED, "build/rules", "Rules", rules));

    if (names.contains("test")) {
      List<String> command = new ArrayList<>(List.of(Job.tool("javadoc")));
      SHORT_LIVED.forEach(flag -> command.add("-J" + flag));
      command.addAll(
          List.of("-classpath", project.module("test").classPath(), "@test/apidocs.args"));
      jobs.add(job("javadoc", command));
    }
    return jobs;
  }

  private Job java(
      String name, List<String> flags, String module, String mainClass, List<String> arguments)
      throws IOException {
    List<String> command =
        new ArrayList<>(List.of(Job.tool("java"), "@build/rules/javac-internals.args"));
    command.addAll(flags);
    command.addAll(List.of("-cp", project.module(module).classPath(), mainClass));
    command.addAll(arguments);
    return job(name, command);
  }

  private Job job(String name, List<String> command) {
    return new Job(name, command, project.root(), Map.of(), logs.resolve(name + ".log"), false);
  }
}
