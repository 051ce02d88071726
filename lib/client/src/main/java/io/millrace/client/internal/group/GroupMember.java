package io.millrace.client.internal.group;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.connection.SupportedVersions;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A member that uses the newest group protocol that the cluster allows.
///
/// A cluster may support the consumer protocol but have it disabled, which only an attempt to join
/// reveals.
public final class GroupMember implements Membership {
  /// The feature that enables the consumer protocol in a cluster.
  private static final String GROUP_VERSION = "group.version";

  private final Cluster cluster;
  private volatile GroupSettings settings;
  private final Owner owner;
  private final ReentrantLock lock = new ReentrantLock();
  private final Membership first;

  /// The classic member that replaced the first if the consumer protocol was rejected.
  @GuardedBy("lock")
  private @Nullable Membership second;

  @GuardedBy("lock")
  private boolean isClosed;

  public GroupMember(Cluster cluster, GroupSettings settings, Owner owner) {
    this.cluster = cluster;
    this.settings = settings;
    this.owner = owner;
    SupportedVersions versions = cluster.versions();
    boolean isNew =
        versions.has(ApiKey.CONSUMER_GROUP_HEARTBEAT) && versions.featureLevel(GROUP_VERSION) > 0;
    this.first =
        isNew
            ? new ConsumerMember(cluster, settings, new FallingBack())
            : new ClassicMember(cluster, settings, owner);
  }

  private final class FallingBack implements Owner {
    @Override
    public void assigned(Set<TopicPartition> partitions) {
      owner.assigned(partitions);
    }

    @Override
    public void revoked(Set<TopicPartition> partitions) {
      owner.revoked(partitions);
    }

    @Override
    public void lost(Set<TopicPartition> partitions) {
      owner.lost(partitions);
    }

    @Override
    public void failed(ClientException reason) {
      if (reason instanceof ClientException.Refused refused
          && refused.code() == ErrorCode.UNSUPPORTED_VERSION) {
        fallBack();
      } else {
        owner.failed(reason);
      }
    }
  }

  private void fallBack() {
    lock.lock();
    try {
      if (!isClosed) {
        second = new ClassicMember(cluster, settings, owner);
      }
    } finally {
      lock.unlock();
    }
  }

  private Membership current() {
    lock.lock();
    try {
      return second == null ? first : second;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public Member member() {
    return current().member();
  }

  @Override
  public boolean owns(TopicPartition partition, Uuid topic) {
    return current().owns(partition, topic);
  }

  @Override
  public void refresh() {
    current().refresh();
  }

  @Override
  public void subscribe(List<String> topics) {
    settings = settings.withTopics(topics);
    current().subscribe(topics);
  }

  @Override
  public void close() {
    lock.lock();
    try {
      isClosed = true;
    } finally {
      lock.unlock();
    }
    current().close();
  }
}
