package io.millrace.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.manual.Example.Text;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Follows a page from top to bottom, and fails at the first step that does not work as shown.
final class Walkthrough {
  private final Shell shell;
  private final Server server;
  private final Rule.Runner javaRunner;

  Walkthrough(Shell shell, Server server, Rule.Runner javaRunner) {
    this.shell = shell;
    this.server = server;
    this.javaRunner = javaRunner;
  }

  void follow(Plan plan) throws InterruptedException {
    assertThat(plan.examples()).as("the examples of the page").isNotEmpty();
    for (Example example : plan.examples()) {
      follow(plan, example);
    }
  }

  private void follow(Plan plan, Example example) throws InterruptedException {
    List<String> outputs = new ArrayList<>();
    List<Pattern> varying = new ArrayList<>();
    for (Text step : example.steps()) {
      Rule rule = plan.rule(step);
      String title = plan.place(step) + ": " + step.text().lines().findFirst().orElse("");
      if (rule.exemption != null) {
        System.out.printf("   exempt  %s (%s)%n", title, rule.exemption);
        continue;
      }
      long start = System.nanoTime();
      String output;
      try {
        output = run(command(example.language(), step.text(), rule), rule);
        rule.printed.forEach(text -> assertThat(output).contains(text));
        rule.omitted.forEach(text -> assertThat(output).doesNotContain(text));
      } catch (AssertionError | IOException e) {
        throw new AssertionError(title + "\n" + e.getMessage(), e);
      }
      long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
      System.out.printf("%6d ms  %s%n", millis, title);
      // The responses that curl prints may lack a line end.
      outputs.add(output.isEmpty() || output.endsWith("\n") ? output : output + "\n");
      varying.addAll(rule.varying);
    }
    Text shown = example.output();
    if (shown != null && !outputs.isEmpty()) {
      ShownOutput.compare(plan.place(shown), shown.text(), String.join("", outputs), varying);
    } else if (!varying.isEmpty()) {
      throw new AssertionError(
          plan.place(example.steps().getFirst()) + ": no output is shown for " + varying);
    }
  }

  private String command(String language, String text, Rule rule) throws IOException {
    if (rule.runner != null) {
      return rule.runner.command(text);
    }
    return switch (language) {
      case "sh" -> text;
      case "java" -> javaRunner.command(text);
      case Example.SPAN -> text.startsWith("http:") ? "curl -L " + Shell.quote(text) : text;
      default ->
          throw new AssertionError(
              "is neither sh nor java, nor their output. Give it a runner, or exempt it.");
    };
  }

  private String run(String command, Rule rule) throws IOException, InterruptedException {
    if (rule.stopsServer) {
      server.stop();
    }
    if (rule.preparation != null) {
      shell.start(rule.preparation, "").awaitExit(0);
    }
    if (Server.isStartedBy(command)) {
      return server.start(command);
    }
    Job job = shell.start(command, rule.input);
    if (rule.lastOutput == null) {
      return job.awaitExit(rule.exitCode);
    }
    job.awaitOutput(rule.lastOutput);
    job.stop();
    return job.output();
  }
}
