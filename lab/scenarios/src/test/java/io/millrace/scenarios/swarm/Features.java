package io.millrace.scenarios.swarm;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// The features of the swarm, in the order of their audits. Each has a random stream of its own,
/// which decides whether it joins a run. So a new feature leaves the choices of the others as they
/// are.
enum Features {
  DAMAGE(100),
  RECORDS(100),
  TOPICS(100),
  GROUPS(50),
  QUEUES(40),
  SCHEMAS(30),
  STORE(85),
  BACKUP(85),
  NODES(100),
  WRITE_PATH(50),
  MIRROR(40),
  TABLES(50),
  DURABILITY(20),
  TRANSACTIONAL_GROUPS(30);

  /// One seed in so many has all features. By chance, less than one in a hundred would.
  static final int ALL_EVERY = 5;

  private final int percent;

  Features(int percent) {
    this.percent = percent;
  }

  static Set<Features> of(long seed) {
    Set<Features> chosen = EnumSet.allOf(Features.class);
    if (seed % ALL_EVERY != 0) {
      chosen.removeIf(each -> !new Dice(seed, each + " joins").percent(each.percent));
    }
    if (!chosen.contains(STORE)) {
      chosen.removeAll(List.of(BACKUP, TABLES));
    }
    return chosen;
  }

  Feature create(World world, Set<Features> all) {
    Dice dice = world.dice(name());
    return switch (this) {
      case DAMAGE -> new DamageFeature(world, dice);
      case RECORDS -> new RecordsFeature(world, dice);
      case TOPICS -> new TopicsFeature(world, dice);
      case GROUPS -> new GroupsFeature(world, dice, false);
      case TRANSACTIONAL_GROUPS -> new GroupsFeature(world, dice, true);
      case QUEUES -> new QueuesFeature(world, dice);
      case SCHEMAS -> new SchemasFeature(world, dice);
      case STORE -> new StoreFeature(world, dice, all.contains(BACKUP));
      case BACKUP -> new BackupFeature(world, dice);
      case NODES -> new NodesFeature(world, dice);
      case WRITE_PATH -> new WritePathFeature(world, dice);
      case MIRROR -> new MirrorFeature(world, dice);
      case TABLES -> new TablesFeature(world, dice);
      case DURABILITY -> new DurabilityFeature(world, dice);
    };
  }
}
