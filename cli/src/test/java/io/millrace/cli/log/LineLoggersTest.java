package io.millrace.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.listeners.settings.LogLevels;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.event.Level;

final class LineLoggersTest {
  private final LineLoggers loggers =
      new LineLoggers(Level.INFO, new PrintStream(new ByteArrayOutputStream()));
  private final Logger one = loggers.getLogger("a.b.One");
  private final Logger other = loggers.getLogger("a.c.Other");

  @Test
  void aLoggerFollowsTheLongestNameThatHasALevel() {
    loggers.set("a.b", "DEBUG");
    assertThat(one.isDebugEnabled()).isTrue();
    assertThat(other.isDebugEnabled()).isFalse();
    assertThat(loggers.getLogger("a.b.Later").isDebugEnabled()).isTrue();
    loggers.set("a.b.One", "ERROR");
    assertThat(one.isWarnEnabled()).isFalse();
    loggers.unset("a.b.One");
    loggers.unset("a.b");
    assertThat(one.isDebugEnabled()).isFalse();
    assertThat(one.isInfoEnabled()).isTrue();
  }

  @Test
  void theRootIsFollowedByAllOthers() {
    loggers.set(LogLevels.ROOT, "FATAL");
    assertThat(other.isErrorEnabled()).isTrue();
    assertThat(other.isWarnEnabled()).isFalse();
    assertThat(loggers.levels()).containsEntry("root", "ERROR").containsEntry("a.b.One", "ERROR");
  }

  @Test
  void packagesExistAsFarAsTheyHaveLoggers() {
    assertThat(loggers.exists("a.b")).isTrue();
    assertThat(loggers.exists("a")).isTrue();
    assertThat(loggers.exists("root")).isTrue();
    assertThat(loggers.exists("a.b.O")).isFalse();
    assertThat(loggers.exists("")).isFalse();
  }

  @Test
  void kafkasNamesStandForTheLoggersHere() {
    Logger requests = loggers.getLogger("io.millrace.listeners.net.RequestLog");
    Logger cleaner = loggers.getLogger("io.millrace.storage.compaction.Compactor");
    loggers.set("kafka", "DEBUG");
    assertThat(cleaner.isDebugEnabled()).isTrue();
    assertThat(requests.isDebugEnabled()).isFalse();
    loggers.set("kafka.request.logger", "TRACE");
    loggers.set("kafka.log.LogCleaner", "WARN");
    assertThat(requests.isDebugEnabled()).isTrue();
    assertThat(cleaner.isInfoEnabled()).isFalse();
    assertThat(loggers.levels())
        .containsEntry("kafka.log.LogCleaner", "WARN")
        .containsEntry("state.change.logger", "DEBUG");
    loggers.unset("kafka.log.LogCleaner");
    assertThat(cleaner.isDebugEnabled()).isTrue();
    assertThat(loggers.exists("kafka.authorizer.logger")).isTrue();
    assertThat(loggers.exists("kafka.server.ClientQuotaManager")).isTrue();
    assertThat(loggers.exists("kafka.no.such")).isFalse();
  }

  @Test
  void theNamesOfEarlierVersionsStillSetLevels() {
    Logger decisions = loggers.getLogger("io.millrace.listeners.access.Authorizer");
    loggers.set("root", "DEBUG");
    assertThat(decisions.isDebugEnabled()).isFalse();
    loggers.set("io.millrace.broker.access", "DEBUG");
    assertThat(decisions.isDebugEnabled()).isTrue();
  }

  /// A class that moves must not leave a name of Kafka without effect.
  @Test
  void kafkasNamesStandForPackagesAndClassesThatExist() {
    for (List<String> names : KafkaLoggers.ALL.values()) {
      for (String name : names) {
        boolean isClass = Character.isUpperCase(name.charAt(name.lastIndexOf('.') + 1));
        String resource = "/" + name.replace('.', '/') + (isClass ? ".class" : "");
        assertThat(LineLoggers.class.getResource(resource)).as(name).isNotNull();
      }
    }
  }

  @Test
  void theProviderIsNamedAsItIs() {
    assertThat(LineLogging.NAME).isEqualTo(LineLogging.class.getName());
  }
}
