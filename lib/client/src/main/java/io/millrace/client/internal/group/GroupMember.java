package io.millrace.client.internal.group;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.connection.SupportedVersions;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A member in the newest protocol that the cluster lets it use.
///
/// A cluster may know the newer protocol and have it switched off. Only joining tells that.
public final class GroupMember implements Membership {
  /// The feature by which a cluster says that groups may use the newer protocol.
  private static final String GROUP_VERSION = "group.version";

  private final Cluster cluster;
  private volatile GroupSettings settings;
  private final Owner owner;
  private final ReentrantLock lock = new ReentrantLock();
  private final Membership first;

  /// What took the place of the first, when that was not allowed.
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
