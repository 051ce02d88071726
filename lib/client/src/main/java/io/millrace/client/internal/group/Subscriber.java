package io.millrace.client.internal.group;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.RetryTracker;
import io.millrace.host.Clock;
import io.millrace.host.StopSignal;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A member that monitors its topics. It subscribes to new topics that match a pattern, and reports
/// missing topics, for which the group protocol returns no error, only an empty assignment.
public final class Subscriber implements Membership {
  /// Limits listing all topics to 1% of the time, with pauses of at most 12 discovery intervals.
  private static final int PAUSE_FACTOR = 100;

  private final Cluster cluster;
  private final GroupSettings settings;
  private final Owner owner;
  private final StopSignal stop;
  private final RetryTracker missing;
  private final ReentrantLock lock = new ReentrantLock();

  /// Null until a topic matches.
  private volatile @Nullable Membership member;

  private Subscriber(Cluster cluster, GroupSettings settings, Owner owner) {
    this.cluster = cluster;
    this.settings = settings;
    this.owner = owner;
    this.stop = new StopSignal(cluster.host().clock());
    this.missing = cluster.observation().retryTracker("the topics of " + settings.subject());
  }

  /// Joins the group with the topics in `settings`.
  public static Subscriber named(Cluster cluster, GroupSettings settings, Owner owner) {
    Subscriber subscriber = new Subscriber(cluster, settings, owner);
    subscriber.use(settings.topics());
    subscriber.repeat(subscriber::checkTopics);
    return subscriber;
  }

  /// Joins the group as soon as a topic matches.
  ///
  /// @param pattern describes `matches` in messages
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

  /// @param check returns false to stop repeating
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
      missing.retry(absent + " do not exist, or this client lacks permission to read them", null);
    }
    return !absent.isEmpty();
  }

  /// Drops topics only when others are added. A lagging broker omits new topics, and a deleted
  /// topic has no partitions to assign anyway.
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
  public boolean owns(TopicPartition partition, Uuid topic) {
    Membership joined = member;
    return joined != null && joined.owns(partition, topic);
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
