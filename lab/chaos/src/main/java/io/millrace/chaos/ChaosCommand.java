package io.millrace.chaos;

import io.millrace.bench.peer.Repository;
import io.millrace.chaos.cluster.ChaosSettings;
import io.millrace.chaos.cluster.Scenario;
import io.millrace.chaos.cluster.Storage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `bin/millrace chaos`.
@Command(
    name = "chaos",
    description = {
      "Starts a cluster of processes, drives clients against it, injects faults, and checks",
      "what the clients saw. Exits with 0 if nothing was wrong."
    },
    mixinStandardHelpOptions = true)
public final class ChaosCommand implements Callable<Integer> {
  private static final int WRONG = 1;

  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  @Option(names = "--brokers", paramLabel = "N", description = "How many nodes. Default: 3.")
  private int brokers = 3;

  @Option(
      names = "--minutes",
      paramLabel = "N",
      description = "How long faults are injected, such as 0.5. Default: 2.")
  private double minutes = 2;

  @Option(
      names = "--seed",
      paramLabel = "S",
      description = "Determines the choice and timing of faults. Default: from the clock.")
  private @Nullable Long seed;

  @Option(
      names = "--scenario",
      paramLabel = "NAMES",
      description = "Comma-separated faults to choose from; all, or none. Default: all.")
  private String scenarios = "all";

  @Option(
      names = "--durability",
      paramLabel = "MODE",
      description = "fsync or replicated. Default: fsync.")
  private String durability = "fsync";

  @Option(
      names = "--rate",
      paramLabel = "R",
      description = "Records per second of the plain producers, together. Default: 300.")
  private int rate = 300;

  @Option(
      names = "--own-client",
      description = "Only Millrace's own client produces and consumes during the faults.")
  private boolean isOwnOnly;

  @Option(
      names = "--crowd",
      description = "Use TLS and 300 connections, and run heavy clients before the faults.")
  private boolean hasCrowd;

  @Option(
      names = "--tiering",
      description = {
        "Gives the nodes an object store in the run's directory, and tiers all topics. The run fails",
        "if no record was read from the store."
      })
  private boolean isTiered;

  @Option(
      names = "--power-losses",
      paramLabel = "N",
      description = {
        "Instead of a normal run, cuts the power N times while topics are created, configured and",
        "deleted, and checks that all nodes start and no acknowledged change is lost."
      })
  private int powerLosses;

  @Option(
      names = "--quorum",
      description = "With --power-losses: one node is the only voter of a quorum, too.")
  private boolean quorum;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Where data, logs and report go. Default: lab/chaos/target/runs/SEED.")
  private @Nullable Path directory;

  private ChaosCommand() {}

  public static void main(String[] args) {
    // picocli does not catch errors. The clients would outlive the network of the run, and send
    // their requests to whatever has its addresses outside.
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (_, error) -> {
              error.printStackTrace();
              System.exit(WRONG);
            });
    System.exit(new CommandLine(new ChaosCommand()).execute(args));
  }

  @Override
  public Integer call() throws Exception {
    if (isTiered && powerLosses > 0) {
      throw new CommandLine.ParameterException(
          spec.commandLine(),
          "--tiering: --power-losses reads no records; use --scenario power-loss instead");
    }
    Repository repository = Repository.find();
    long chosen = seed == null ? System.currentTimeMillis() : seed;
    Path folder =
        directory == null ? ChaosSettings.runs(repository).resolve("" + chosen) : directory;
    ChaosSettings settings;
    try {
      List<Scenario> wanted =
          powerLosses > 0 ? List.of(Scenario.POWER_LOSS) : Scenario.parse(scenarios);
      settings =
          new ChaosSettings(
              brokers,
              Duration.ofMillis((long) (minutes * 60_000)),
              chosen,
              wanted,
              new Storage(durability, isTiered),
              rate,
              repository,
              folder.toAbsolutePath());
    } catch (IllegalArgumentException e) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
    if (Files.exists(folder.resolve("node-1.log"))) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), "--dir: " + folder + " has a run already; choose another");
    }
    Files.createDirectories(folder);
    System.setProperty("org.slf4j.simpleLogger.logFile", folder.resolve("clients.log").toString());
    System.setProperty("org.slf4j.simpleLogger.showDateTime", "true");
    System.setProperty("org.slf4j.simpleLogger.dateTimeFormat", "HH:mm:ss.SSS");
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "warn");
    if (powerLosses > 0 && hasCrowd) {
      say("--crowd cannot be combined with --power-losses: give one of them");
      return 2;
    }
    if (powerLosses > 0) {
      return losePower(settings);
    }
    ChaosReport report = new ChaosRun(settings, isOwnOnly, hasCrowd, this::say).run();
    say(report.text());
    say(
        report.isClean()
            ? "nothing was wrong; logs and report are in " + folder
            : "SOMETHING WAS WRONG; data, logs and report are in " + folder);
    return report.isClean() ? 0 : WRONG;
  }

  private int losePower(ChaosSettings settings) throws Exception {
    List<String> wrong =
        new PowerLosses(settings, quorum || brokers > 1, this::say).run(powerLosses);
    wrong.forEach(this::say);
    say(
        wrong.isEmpty()
            ? "nothing was wrong; data and logs are in " + settings.directory()
            : "SOMETHING WAS WRONG; data and logs are in " + settings.directory());
    return wrong.isEmpty() ? 0 : WRONG;
  }

  private void say(String line) {
    spec.commandLine().getOut().println(line);
    spec.commandLine().getOut().flush();
  }
}
