package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class WatchersTest {
  @Test
  void exactlyThoseAreNotifiedThatWereAddedAndNotRemoved() {
    SplittableRandom random = new SplittableRandom(1);
    Watchers watchers = new Watchers();
    List<HostedPartition.Watcher> expected = new ArrayList<>();
    List<HostedPartition.Watcher> notified = new ArrayList<>();
    for (int step = 0; step < 5000; step++) {
      boolean isGrowing = step / 100 % 2 == 0;
      if (expected.isEmpty() || random.nextInt(10) < (isGrowing ? 8 : 1)) {
        expected.add(
            new HostedPartition.Watcher() {
              @Override
              public void onChange() {
                notified.add(this);
              }
            });
        watchers.add(expected.getLast());
      } else {
        watchers.remove(expected.remove(random.nextInt(expected.size())));
      }
      if (random.nextInt(3) == 0) {
        notified.clear();
        watchers.notifyWatchers();
        assertThat(notified).isEqualTo(expected);
      }
    }
  }
}
