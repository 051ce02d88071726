package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.text.Trouble;
import io.millrace.host.DiskFullException;
import io.millrace.host.NotYetException;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.metadata.log.MetadataLogException;
import io.millrace.storage.health.LogDirectoryException;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StartFailureTest {
  @Test
  void mistakesAreOneLineHoweverDeepTheyAreWrapped() {
    assertThat(StartFailure.explain(new InvalidConfigException("a: 'b' is bad (--set)")))
        .contains("a: 'b' is bad (--set)");
    assertThat(
            StartFailure.explain(new IOException("outer", new BindException("127.0.0.1:1: taken"))))
        .hasValueSatisfying(line -> assertThat(line).startsWith("cannot listen on 127.0.0.1:1:"));
    assertThat(StartFailure.explain(new AccessDeniedException("/srv/data")))
        .contains("/srv/data: permission denied. Choose another with --data");
    assertThat(StartFailure.explain(new FileAlreadyExistsException("/srv/data")))
        .contains("/srv/data: is a file, not a directory. Choose another with --data");
    assertThat(
            StartFailure.explain(
                new LogDirectoryException("cannot use /d", new AccessDeniedException("/d"))))
        .contains("cannot use /d (permission denied)");
  }

  @Test
  void whatTheMachineRefusesIsALineToo() {
    assertThat(StartFailure.explain(new IOException("No space left\non device")))
        .contains("cannot start: No space left on device");
  }

  @Test
  void aLackThatMayPassIsNoMistake() {
    IOException lostVoter = new MetadataLogException.LostVoter("its votes are lost");
    assertThat(
            List.of(
                new IOException(new DiskFullException("full")), new NotYetException("no leader")))
        .allMatch(failure -> StartFailure.mayPass(failure, false));
    assertThat(StartFailure.mayPass(lostVoter, true)).isTrue();
    assertThat(List.of(lostVoter, new BindException("taken"), new InvalidConfigException("bad")))
        .noneMatch(failure -> StartFailure.mayPass(failure, false));
  }

  @Test
  void aDiskThatFailsACallIsNoUserError() {
    var failure = new FileSystemException("/d/meta.properties", null, "Input/output error");
    assertThat(StartFailure.mayPass(new IOException("outer", failure), false)).isTrue();
    assertThat(StartFailure.explain(failure))
        .contains("/d/meta.properties: Input/output error. Check its disk");
  }

  @Test
  void aFailurePointsToItsEntry() {
    assertThat(StartFailure.entry(new IOException("outer", new BindException("taken"))))
        .isEqualTo(Trouble.A_NODE_CANNOT_LISTEN);
    assertThat(StartFailure.entry(new InvalidConfigException("bad")))
        .isEqualTo(Trouble.A_SETTING_IS_REFUSED);
    assertThat(StartFailure.entry(new AccessDeniedException("/d")))
        .isEqualTo(Trouble.A_DATA_DIRECTORY_IS_REFUSED);
    assertThat(StartFailure.entry(new IOException("other")))
        .isEqualTo(Trouble.A_NODE_DOES_NOT_START);
  }

  @Test
  void bugsAreNotExplainedAway() {
    assertThat(StartFailure.explain(new IllegalStateException("bug"))).isEmpty();
  }
}
