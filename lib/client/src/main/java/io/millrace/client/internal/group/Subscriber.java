package io.millrace.client.internal.group;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.Trouble;
import io.millrace.host.Clock;
import io.millrace.host.StopSignal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A member that keeps an eye on its topics. It follows those that match a pattern as they come,
/// and reports topics that are not there: a group has no error for them, only no partitions.
public final class Subscriber implements Membership {
  /// Listing all topics takes at most a hundredth of the time, however many there are.
  private static final int PAUSE_FACTOR = 100;

  private final Cluster cluster;
  private final GroupSettings settings;
  private final Owner owner;
  private final StopSignal stop;
  private final Trouble missing;
  private final ReentrantLock lock = new ReentrantLock();

  /// Null as long as no topic has matched.
  private volatile @Nullable Membership member;

  private Subscriber(Cluster cluster, GroupSettings settings, Owner owner) {
    this.cluster = cluster;
    this.settings = settings;
    this.owner = owner;
    this.stop = new StopSignal(cluster.host().clock());
    this.missing = cluster.observation().trouble("the topics of " + settings.subject());
  }

  /// Joins with the topics that `settings` name.
  public static Subscriber named(Cluster cluster, GroupSettings settings, Owner owner) {
    Subscriber subscriber = new Subscriber(cluster, settings, owner);
    subscriber.use(settings.topics());
    subscriber.repeat(subscriber::checkTopics);
    return subscriber;
  }

  /// Joins as soon as a topic matches.
  ///
  /// @param pattern says in messages what `matches` looks for
  public static Subscriber matching(
      Cluster cluster,
      GroupSettings settings,
      Owner owner,
      String pattern,
      Predicate<String> matches) {
    Subscriber subscriber = new Subscriber(cluster, settings, owner);
    SortedSet<String> topics = new TreeSet<>();
    subscriber.discover(topics, pattern, matches);
    subscriber.repeat(
        () -> {
          subscriber.discover(topics, pattern, matches);
          return true;
        });
    return subscriber;
  }

  /// @param check returns false if it is not needed any more
  private void repeat(BooleanSupplier check) {
    Clock clock = cluster.host().clock();
    Duration interval = cluster.settings().discoveryInterval();
    cluster
        .host()
        .tasks()
        .start(
            settings.subject() + " topics",
            () -> {
              Duration pause = interval;
              while (!stop.await(pause)) {
                long begin = clock.nanos();
                try {
                  if (!check.getAsBoolean()) {
                    return;
                  }
                  Duration spared =
                      Duration.ofNanos(clock.nanos() - begin).multipliedBy(PAUSE_FACTOR);
                  pause =
                      Duration.ofNanos(
                          Math.clamp(
                              spared.toNanos(), interval.toNanos(), 12 * interval.toNanos()));
                } catch (ClientException.TimedOut e) {
                  missing.retry(e);
                } catch (ClientException e) {
                  if (!stop.isGiven()) {
                    owner.failed(e);
                  }
                  return;
                }
              }
            });
  }

  /// Returns whether a topic is still missing.
  private boolean checkTopics() {
    List<String> absent = new ArrayList<>(settings.topics());
    absent.removeAll(cluster.partitionCounts(absent).keySet());
    if (absent.isEmpty()) {
      missing.end();
    } else {
      missing.retry(absent + " do not exist, or this client may not read them", null);
    }
    return !absent.isEmpty();
  }

  /// Topics are only dropped when others are added. A node that is behind leaves out new ones, and
  /// a deleted topic has no partitions to assign anyway.
  private void discover(SortedSet<String> subscribed, String pattern, Predicate<String> matches) {
    List<String> found = cluster.partitionCounts(null).keySet().stream().filter(matches).toList();
    if (found.isEmpty()) {
      missing.retry("no topic matches " + pattern, null);
      return;
    }
    missing.end();
    if (!subscribed.containsAll(found)) {
      use(found);
      subscribed.clear();
      subscribed.addAll(found);
    }
  }

  private void use(List<String> topics) {
    lock.lock();
    try {
      Membership joined = member;
      if (joined != null) {
        joined.subscribe(topics);
      } else if (!stop.isGiven()) {
        member = new GroupMember(cluster, settings.withTopics(topics), owner);
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public Member member() {
    Membership joined = member;
    return joined == null ? Member.NONE : joined.member();
  }

  @Override
  public void refresh() {
    Membership joined = member;
    if (joined != null) {
      joined.refresh();
    }
  }

  @Override
  public void close() {
    stop.give();
    Membership joined;
    lock.lock();
    try {
      joined = member;
    } finally {
      lock.unlock();
    }
    if (joined != null) {
      joined.close();
    }
  }
}
