package io.millrace.scenarios.swarm;

import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/// The ways of a record to the disk. No run has the load that makes a directory busy by default.
final class WritePathFeature implements Feature {
  private final World world;
  private final Dice dice;

  WritePathFeature(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
  }

  @Override
  public void configure(Map<String, String> broker) {
    choose(broker::put);
  }

  @Override
  public List<Deed> deeds() {
    return List.of(
        new Deed.Handwork("change the write path", () -> choose(world.site()::editFiles)));
  }

  private void choose(BiConsumer<String, String> setting) {
    String busy = dice.pick(List.of("-1", "0", "2000"));
    String journal = dice.pick(List.of("", "/journal", "/other-journal"));
    world.note("busy from %s bytes/s, journal in '%s'".formatted(busy, journal));
    setting.accept("log.busy.bytes.per.second", busy);
    setting.accept("log.journal.dir", journal);
  }
}
