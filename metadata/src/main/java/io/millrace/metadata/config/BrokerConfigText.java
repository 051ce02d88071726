package io.millrace.metadata.config;

/// The table of a broker's settings, with the names, types and defaults of Kafka 4.4. [ConfigTable]
/// explains the columns. It is a constant, not a resource, because opening a resource would take a
/// large part of a broker's start.
final class BrokerConfigText {
  static final String BROKER =
      """
      accept.older.metadata | BOOLEAN | false | any | used own | Lets a broker register although the metadata of the cluster are older than its data, or know nothing of them. For one start, after the controllers were lost for good.
      access.audit.topic | STRING | "" | any | used own | Topic that everything is written to that access rules refuse.
      add.partitions.to.txn.retry.backoff.max.ms | INT | 100 | >= 0 |  | Known for compatibility with Kafka.
      add.partitions.to.txn.retry.backoff.ms | INT | 20 | >= 1 |  | Known for compatibility with Kafka.
      advertised.listeners | LIST | - | unique, not empty | used | Addresses that clients are told to connect to, as name://host:port; by default those of listeners.
      allow.everyone.if.no.acl.found | BOOLEAN | false | any | used own | Whether everybody may use what no rule is about.
      alter.config.policy.class.name | CLASS | - | any |  | Known for compatibility with Kafka.
      alter.log.dirs.replication.quota.window.num | INT | 11 | >= 1 |  | Known for compatibility with Kafka.
      alter.log.dirs.replication.quota.window.size.seconds | INT | 1 | >= 1 |  | Known for compatibility with Kafka.
      authorizer.class.name | STRING | "" | any | used | Set to org.apache.kafka.metadata.authorizer.StandardAuthorizer to let users do only what rules allow.
      auto.create.topics.enable | BOOLEAN | true | any | used | Whether a topic comes into being when a client asks for one that does not exist.
      auto.leader.rebalance.enable | BOOLEAN | true | any | used | Whether partitions go back to their preferred leaders by themselves.
      background.threads | INT | 10 | >= 1 | cluster-wide | Known for compatibility with Kafka.
      broker.heartbeat.interval.ms | INT | 400 | any | used | Time between the heartbeats that a broker sends to the controller. Kafka's default is 2000.
      broker.id | INT | -1 | any | used | Older name of node.id.
      broker.rack | STRING | - | any | used | Rack or zone of this broker; replicas of a partition are spread over racks.
      broker.session.timeout.ms | INT | 2000 | any | used | Time after which a broker that sent no heartbeat is taken out of service; one whose process is seen to be gone is at once. Kafka's default is 9000.
      client.quota.callback.class | CLASS | - | any |  | Known for compatibility with Kafka.
      cluster.id | STRING | - | any | used own | Cluster that a new data directory is made for; by default the first voter chooses a random one, and other nodes ask.
      compression.gzip.level | INT | -1 | 1..9 or -1 | used cluster-wide | Default of the topic setting compression.gzip.level.
      compression.lz4.level | INT | 9 | 1..17 | used cluster-wide | Default of the topic setting compression.lz4.level.
      compression.type | STRING | producer | of uncompressed, zstd, lz4, snappy, gzip, producer | used cluster-wide | Default of the topic setting compression.type.
      compression.zstd.level | INT | 3 | -131072..22 | used cluster-wide | Default of the topic setting compression.zstd.level.
      config.providers | LIST | "" | unique | used cluster-wide local-only | Names of the providers that put in values of server.properties such as ${env:NAME}.
      connection.failed.authentication.delay.ms | INT | 100 | >= 0 | used | Time before a client hears that its login has failed, which slows down whoever tries passwords.
      connections.max.idle.ms | LONG | 600000 | any | used | Time without a request after which a connection is closed.
      connections.max.reauth.ms | LONG | 0 | any | used | Time after which a client has to log in again; 0 is never.
      controlled.shutdown.enable | BOOLEAN | true | any | used | Whether others take over what this broker leads before it stops.
      controller.listener.names | LIST | CONTROLLER | unique, not empty | used | Name of the listener at which other nodes and tools reach the controller; the first is used.
      controller.performance.always.log.threshold.ms | LONG | 2000 | >= 0 | internal | Known for compatibility with Kafka.
      controller.performance.sample.period.ms | LONG | 60000 | >= 100 | internal | Known for compatibility with Kafka.
      controller.quorum.append.linger.ms | INT | 25 | >= 0 |  | Known for compatibility with Kafka.
      controller.quorum.auto.join.enable | BOOLEAN | false | any |  | Known for compatibility with Kafka.
      controller.quorum.bootstrap.servers | LIST | "" | any | used | Controllers that a node asks which is not named in controller.quorum.voters, as host:port.
      controller.quorum.election.backoff.max.ms | INT | 1000 | >= 0 |  | Known for compatibility with Kafka.
      controller.quorum.election.timeout.ms | INT | 600 | >= 0 | used | How long voters hear nothing of their leader before they elect another at the latest, in milliseconds; half of it at the earliest. Kafka's default is 1000.
      controller.quorum.fetch.max.bytes | INT | 1048576 | >= 1 |  | Known for compatibility with Kafka.
      controller.quorum.fetch.snapshot.max.bytes | INT | 1048576 | >= 1 |  | Known for compatibility with Kafka.
      controller.quorum.fetch.timeout.ms | INT | 2000 | >= 0 |  | Known for compatibility with Kafka.
      controller.quorum.request.timeout.ms | INT | 2000 | >= 0 |  | Known for compatibility with Kafka.
      controller.quorum.retry.backoff.ms | INT | 20 | >= 0 |  | Known for compatibility with Kafka.
      controller.quorum.voters | LIST | "" | any | used | The nodes that keep the metadata when a cluster begins, as id@host:port; without it a node keeps it alone.
      controller.quota.window.num | INT | 11 | >= 1 |  | Known for compatibility with Kafka.
      controller.quota.window.size.seconds | INT | 1 | >= 1 |  | Known for compatibility with Kafka.
      controller.socket.timeout.ms | INT | 30000 | any |  | Known for compatibility with Kafka.
      cordoned.log.dirs | LIST | "" | unique | per-broker | Known for compatibility with Kafka.
      create.topic.policy.class.name | CLASS | - | any |  | Known for compatibility with Kafka.
      default.replication.factor | INT | 1 | any | used | Replicas of a topic that is created without saying how many.
      delegation.token.expiry.check.interval.ms | LONG | 3600000 | >= 1 |  | Known for compatibility with Kafka.
      delegation.token.expiry.time.ms | LONG | 86400000 | >= 1 | used | Time for which a delegation token is valid before it has to be renewed.
      delegation.token.max.lifetime.ms | LONG | 604800000 | >= 1 | used | Time for which a delegation token can be renewed.
      delegation.token.secret.key | PASSWORD | - | any | used | Key that the secrets of delegation tokens are made with, the same on all nodes; without it there are none.
      delete.records.purgatory.purge.interval.requests | INT | 1 | any |  | Known for compatibility with Kafka.
      delete.topic.enable | BOOLEAN | true | any | used | Whether topics can be deleted.
      disk.reserve.bytes | LONG | - | >= 0 | used own | Free space on the disk of each data directory below which records of producers are refused, so that everything else goes on; by default 2 % of the disk, from 32 MB to 1 GB, and at most a tenth of the disk.
      disk.stall.timeout.ms | LONG | 5000 | >= 100 | used own | Time for which a write or fsync may hang before the broker hands the partitions of that data directory to other replicas.
      early.start.listeners | LIST | - | unique |  | Known for compatibility with Kafka.
      errors.deadletterqueue.auto.create.topics.enable | BOOLEAN | false | any | cluster-wide | Known for compatibility with Kafka.
      errors.deadletterqueue.topic.name.prefix | STRING | dlq. | any | cluster-wide | Known for compatibility with Kafka.
      fetch.max.bytes | INT | 57671680 | >= 1024 | used | Most bytes that one fetch is answered with.
      fetch.purgatory.purge.interval.requests | INT | 1000 | any |  | Known for compatibility with Kafka.
      follower.fetch.last.tiered.offset.enable | BOOLEAN | false | any | cluster-wide | Known for compatibility with Kafka.
      follower.replication.throttled.rate | LONG | 9223372036854775807 | >= 0 | used dynamic-only cluster-wide | Bytes per second that this broker fetches for throttled replicas that are not in sync.
      group.consumer.assignment.interval.ms | INT | 1000 | >= 0 | used cluster-wide | Least time between two assignments of a group of the consumer protocol; default of the group setting consumer.assignment.interval.ms.
      group.consumer.assignor.offload.enable | BOOLEAN | true | any | internal cluster-wide | Known for compatibility with Kafka.
      group.consumer.assignors | LIST | uniform,range | unique, not empty | used | Assignors that members of the consumer protocol may ask for: uniform, range, or the names of Kafka's classes for them; the first is the default.
      group.consumer.heartbeat.interval.ms | INT | 5000 | >= 1 | used | Time between heartbeats that members of the consumer protocol are told; default of the group setting consumer.heartbeat.interval.ms.
      group.consumer.max.assignment.interval.ms | INT | 15000 | >= 0 | used | Highest consumer.assignment.interval.ms that a group can have.
      group.consumer.max.heartbeat.interval.ms | INT | 15000 | >= 1 | used | Highest consumer.heartbeat.interval.ms that a group can have.
      group.consumer.max.session.timeout.ms | INT | 60000 | >= 1 | used | Highest consumer.session.timeout.ms that a group can have.
      group.consumer.max.size | INT | 2147483647 | >= 1 | used | Most members of a group of the consumer protocol.
      group.consumer.migration.policy | STRING | bidirectional | any case of DISABLED, DOWNGRADE, UPGRADE, BIDIRECTIONAL | used | Whether groups may change from the classic protocol to the consumer protocol (upgrade), back (downgrade), or both.
      group.consumer.min.assignment.interval.ms | INT | 0 | >= 0 | used | Lowest consumer.assignment.interval.ms that a group can have.
      group.consumer.min.heartbeat.interval.ms | INT | 5000 | >= 1 | used | Lowest consumer.heartbeat.interval.ms that a group can have.
      group.consumer.min.session.timeout.ms | INT | 45000 | >= 1 | used | Lowest consumer.session.timeout.ms that a group can have.
      group.consumer.regex.refresh.interval.ms | INT | 600000 | >= 10000 | used internal | Time after which regular expressions of subscriptions are matched against the topics again.
      group.consumer.session.timeout.ms | INT | 45000 | >= 1 | used | Time without a heartbeat after which a member of the consumer protocol is taken out of its group; default of the group setting consumer.session.timeout.ms.
      group.coordinator.append.linger.ms | INT | -1 | >= -1 |  | Known for compatibility with Kafka.
      group.coordinator.background.threads | INT | 2 | >= 1 |  | Known for compatibility with Kafka.
      group.coordinator.cached.buffer.max.bytes | INT | 1048588 | >= 524288 | cluster-wide | Known for compatibility with Kafka.
      group.coordinator.rebalance.protocols | LIST | classic,consumer,streams | some of consumer, classic, share, streams | used | Protocols that members of groups may use; classic is always one of them. Without consumer there is only that.
      group.coordinator.threads | INT | 4 | >= 1 |  | Known for compatibility with Kafka.
      group.initial.rebalance.delay.ms | INT | 3000 | any | used | Time that a new group of the classic protocol waits for more members.
      group.max.session.timeout.ms | INT | 1800000 | any | used | Highest session timeout that members of the classic protocol can ask for.
      group.max.size | INT | 2147483647 | >= 1 | used | Most members of a group of the classic protocol.
      group.min.session.timeout.ms | INT | 6000 | any | used | Lowest session timeout that members of the classic protocol can ask for.
      group.share.assignment.interval.ms | INT | 1000 | >= 0 | cluster-wide | Known for compatibility with Kafka.
      group.share.assignor.offload.enable | BOOLEAN | true | any | internal cluster-wide | Known for compatibility with Kafka.
      group.share.assignors | LIST | simple | unique, not empty |  | Known for compatibility with Kafka.
      group.share.delivery.count.limit | INT | 5 | 2..10 |  | Known for compatibility with Kafka.
      group.share.dlq.manager.class.name | STRING | org.apache.kafka.server.share.dlq.DefaultShareGroupDLQManager | any | internal | Known for compatibility with Kafka.
      group.share.heartbeat.interval.ms | INT | 5000 | >= 1 |  | Known for compatibility with Kafka.
      group.share.initialize.retry.interval.ms | INT | 30000 | >= 1 | internal | Known for compatibility with Kafka.
      group.share.max.assignment.interval.ms | INT | 15000 | >= 0 |  | Known for compatibility with Kafka.
      group.share.max.delivery.count.limit | INT | 10 | 5..25 |  | Known for compatibility with Kafka.
      group.share.max.heartbeat.interval.ms | INT | 15000 | >= 1 |  | Known for compatibility with Kafka.
      group.share.max.partition.max.record.locks | INT | 4000 | 2000..10000 |  | Known for compatibility with Kafka.
      group.share.max.record.lock.duration.ms | INT | 60000 | 30000..3600000 |  | Known for compatibility with Kafka.
      group.share.max.session.timeout.ms | INT | 60000 | >= 1 |  | Known for compatibility with Kafka.
      group.share.max.share.sessions | INT | 2000 | >= 1 |  | Known for compatibility with Kafka.
      group.share.max.size | INT | 200 | 1..1000 |  | Known for compatibility with Kafka.
      group.share.min.assignment.interval.ms | INT | 0 | >= 0 |  | Known for compatibility with Kafka.
      group.share.min.delivery.count.limit | INT | 2 | 2..5 |  | Known for compatibility with Kafka.
      group.share.min.heartbeat.interval.ms | INT | 5000 | >= 1 |  | Known for compatibility with Kafka.
      group.share.min.partition.max.record.locks | INT | 100 | 100..2000 |  | Known for compatibility with Kafka.
      group.share.min.record.lock.duration.ms | INT | 15000 | 1000..30000 |  | Known for compatibility with Kafka.
      group.share.min.session.timeout.ms | INT | 45000 | >= 1 |  | Known for compatibility with Kafka.
      group.share.partition.max.record.locks | INT | 2000 | 100..10000 |  | Known for compatibility with Kafka.
      group.share.persister.class.name | STRING | org.apache.kafka.server.share.persister.DefaultStatePersister | any | internal | Known for compatibility with Kafka.
      group.share.record.lock.duration.ms | INT | 30000 | 1000..3600000 |  | Known for compatibility with Kafka.
      group.share.session.timeout.ms | INT | 45000 | >= 1 |  | Known for compatibility with Kafka.
      group.state.max.bytes | LONG | - | >= 1048576 | used own | Heap for the consumer groups and committed offsets that this broker coordinates; by default a quarter of the heap.
      group.streams.acceptable.recovery.lag | LONG | 10000 | >= 0 | internal | Known for compatibility with Kafka.
      group.streams.assignment.interval.ms | INT | 1000 | >= 0 | cluster-wide | Known for compatibility with Kafka.
      group.streams.assignor.offload.enable | BOOLEAN | true | any | internal cluster-wide | Known for compatibility with Kafka.
      group.streams.assignors | LIST | sticky | unique, not empty |  | Known for compatibility with Kafka.
      group.streams.heartbeat.interval.ms | INT | 5000 | >= 1 |  | Known for compatibility with Kafka.
      group.streams.initial.rebalance.delay.ms | INT | 3000 | >= 0 |  | Known for compatibility with Kafka.
      group.streams.max.assignment.interval.ms | INT | 15000 | >= 0 |  | Known for compatibility with Kafka.
      group.streams.max.heartbeat.interval.ms | INT | 15000 | >= 1 |  | Known for compatibility with Kafka.
      group.streams.max.session.timeout.ms | INT | 60000 | >= 1 |  | Known for compatibility with Kafka.
      group.streams.max.size | INT | 2147483647 | >= 1 |  | Known for compatibility with Kafka.
      group.streams.max.standby.replicas | INT | 2 | >= 0 |  | Known for compatibility with Kafka.
      group.streams.max.warmup.replicas | INT | 20 | >= 0 | internal | Known for compatibility with Kafka.
      group.streams.min.assignment.interval.ms | INT | 0 | >= 0 |  | Known for compatibility with Kafka.
      group.streams.min.heartbeat.interval.ms | INT | 5000 | >= 1 |  | Known for compatibility with Kafka.
      group.streams.min.session.timeout.ms | INT | 45000 | >= 1 |  | Known for compatibility with Kafka.
      group.streams.min.task.offset.interval.ms | INT | 15000 | >= 1 | internal | Known for compatibility with Kafka.
      group.streams.num.standby.replicas | INT | 0 | >= 0 |  | Known for compatibility with Kafka.
      group.streams.num.warmup.replicas | INT | 2 | >= 0 | internal | Known for compatibility with Kafka.
      group.streams.rack.aware.assignment.tags | LIST | "" | unique |  | Known for compatibility with Kafka.
      group.streams.session.timeout.ms | INT | 45000 | >= 1 |  | Known for compatibility with Kafka.
      group.streams.task.offset.interval.ms | INT | 60000 | >= 1 | internal | Known for compatibility with Kafka.
      group.streams.topology.description.plugin.class | CLASS | - | any |  | Known for compatibility with Kafka.
      http.listeners | LIST | "" | unique | used own | Addresses for metrics and health checks over HTTP, as http://host:port.
      initial.administrator | PASSWORD | - | any | used own | First user of a cluster without users, as name:password; may do everything.
      initial.broker.registration.timeout.ms | INT | 60000 | any |  | Known for compatibility with Kafka.
      inter.broker.listener.name | STRING | - | any | used | Name of the listener that brokers use among themselves; by default PLAINTEXT.
      internal.metadata.delete.delay.millis | LONG | 60000 | any | internal | Known for compatibility with Kafka.
      internal.metadata.log.segment.bytes | INT | - | any | internal | Known for compatibility with Kafka.
      internal.metadata.max.batch.size.in.bytes | INT | 8388608 | any | internal | Known for compatibility with Kafka.
      kafka.metrics.polling.interval.secs | INT | 10 | >= 1 |  | Known for compatibility with Kafka.
      kafka.metrics.reporters | LIST | "" | unique |  | Known for compatibility with Kafka.
      leader.imbalance.check.interval.seconds | LONG | 300 | >= 1 | used | Time after which partitions go back to their preferred leaders, if auto.leader.rebalance.enable is true.
      leader.replication.throttled.rate | LONG | 9223372036854775807 | >= 0 | used dynamic-only cluster-wide | Bytes per second that this broker sends to throttled replicas that are not in sync.
      listener.security.protocol.map | STRING | SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT | any | used per-broker local-only | Protocol of each listener, as NAME:PROTOCOL.
      listeners | LIST | PLAINTEXT://127.0.0.1:9092 | unique, not empty | used per-broker local-only | Addresses to listen on, as name://host:port. Without a host: on all interfaces.
      log.cleaner.backoff.ms | LONG | 15000 | >= 0 | used cluster-wide | Time between two looks for logs that need compaction.
      log.cleaner.dedupe.buffer.size | LONG | 134217728 | any | used cluster-wide | Most memory in bytes for the keys of the log that is being compacted, 15 for each; a log with more keys is compacted in several rounds.
      log.cleaner.delete.retention.ms | LONG | 86400000 | >= 0 | used cluster-wide | Default of the topic setting delete.retention.ms.
      log.cleaner.enable | BOOLEAN | true | any | used | Whether topics with cleanup.policy=compact are compacted.
      log.cleaner.io.buffer.load.factor | DOUBLE | 0.9 | any | cluster-wide | Known for compatibility with Kafka.
      log.cleaner.io.buffer.size | INT | 524288 | >= 0 | cluster-wide | Known for compatibility with Kafka.
      log.cleaner.io.max.bytes.per.second | DOUBLE | 1.7976931348623157E308 | any | used cluster-wide | Most bytes per second that compaction reads in each data directory.
      log.cleaner.max.compaction.lag.ms | LONG | 9223372036854775807 | >= 1 | used cluster-wide | Default of the topic setting max.compaction.lag.ms.
      log.cleaner.min.cleanable.ratio | DOUBLE | 0.5 | 0..1 | used cluster-wide | Default of the topic setting min.cleanable.dirty.ratio.
      log.cleaner.min.compaction.lag.ms | LONG | 0 | >= 0 | used cluster-wide | Default of the topic setting min.compaction.lag.ms.
      log.cleaner.threads | INT | 1 | >= 0 | cluster-wide | Known for compatibility with Kafka.
      log.cleanup.policy | LIST | delete | of compact, delete | used cluster-wide | Default of the topic setting cleanup.policy.
      log.dir | LIST | millrace-data | unique, not empty | used | Directory of the data, if log.dirs is not given.
      log.dir.failure.timeout.ms | LONG | 30000 | >= 1 |  | Known for compatibility with Kafka.
      log.dirs | LIST | - | unique, not empty | used | Directories of the data, one for each disk.
      log.durability | STRING | fsync | of fsync, replicated | used own cluster-wide | When a record counts as acknowledged unless the topic says otherwise: 'fsync' or 'replicated'.
      log.flush.interval.messages | LONG | 9223372036854775807 | >= 1 | used cluster-wide | Default of the topic setting flush.messages.
      log.flush.interval.ms | LONG | - | any | used cluster-wide = log.flush.interval.ms log.flush.scheduler.interval.ms | Default of the topic setting flush.ms.
      log.flush.offset.checkpoint.interval.ms | INT | 60000 | >= 0 |  | Known for compatibility with Kafka.
      log.flush.scheduler.interval.ms | LONG | 9223372036854775807 | any | used | Time after which a log is forced to disk if log.flush.interval.ms is not given.
      log.flush.start.offset.checkpoint.interval.ms | INT | 60000 | >= 0 |  | Known for compatibility with Kafka.
      log.index.interval.bytes | INT | 4096 | >= 0 | used cluster-wide | Default of the topic setting index.interval.bytes.
      log.index.size.max.bytes | INT | 10485760 | >= 4 | used cluster-wide | Default of the topic setting segment.index.bytes.
      log.initial.task.delay.ms | LONG | 30000 | >= 0 | internal | Known for compatibility with Kafka.
      log.journal.bytes | INT | 16777216 | >= 0 | used own | Size in bytes of the journal of each data directory, which makes small writes to many partitions durable together; 0 for none.
      log.local.retention.bytes | LONG | -2 | >= -2 | cluster-wide | Default of the topic setting local.retention.bytes.
      log.local.retention.ms | LONG | -2 | >= -2 | cluster-wide | Default of the topic setting local.retention.ms.
      log.max.open.files | INT | - | >= 16 | used own | Most segment files that the broker keeps open; by default what the connections leave of the limit of open files (ulimit -n).
      log.message.timestamp.after.max.ms | LONG | 3600000 | >= 0 | used cluster-wide | Default of the topic setting message.timestamp.after.max.ms.
      log.message.timestamp.before.max.ms | LONG | 9223372036854775807 | >= 0 | used cluster-wide | Default of the topic setting message.timestamp.before.max.ms.
      log.message.timestamp.type | STRING | CreateTime | of CreateTime, LogAppendTime | used cluster-wide | Default of the topic setting message.timestamp.type.
      log.preallocate | BOOLEAN | false | any | cluster-wide | Default of the topic setting preallocate.
      log.remote.copy.lag.bytes | LONG | -1 | >= -1 | cluster-wide | Default of the topic setting remote.copy.lag.bytes.
      log.remote.copy.lag.ms | LONG | 0 | >= -1 | cluster-wide | Default of the topic setting remote.copy.lag.ms.
      log.retention.bytes | LONG | -1 | any | used cluster-wide | Default of the topic setting retention.bytes.
      log.retention.check.interval.ms | LONG | 300000 | >= 1 | used | How often retention looks for segments to delete.
      log.retention.early | BOOLEAN | false | any | used own cluster-wide | Default of the topic setting retention.early.
      log.retention.hours | INT | 168 | any | used = log.retention.ms log.retention.minutes log.retention.hours | Age in hours beyond which segments are deleted, unless given in minutes or milliseconds.
      log.retention.minutes | INT | - | any | used = log.retention.ms log.retention.minutes log.retention.hours | Age in minutes beyond which segments are deleted, unless given in milliseconds.
      log.retention.ms | LONG | - | any | used cluster-wide = log.retention.ms log.retention.minutes log.retention.hours | Default of the topic setting retention.ms.
      log.roll.hours | INT | 168 | >= 1 | used = log.roll.ms log.roll.hours | Age in hours at which a log starts a new segment, unless given in milliseconds.
      log.roll.jitter.hours | INT | 0 | >= 0 | used = log.roll.jitter.ms log.roll.jitter.hours | Random time in hours taken off the age of a segment, unless given in milliseconds.
      log.roll.jitter.ms | LONG | - | any | used cluster-wide = log.roll.jitter.ms log.roll.jitter.hours | Default of the topic setting segment.jitter.ms.
      log.roll.ms | LONG | - | any | used cluster-wide = log.roll.ms log.roll.hours | Default of the topic setting segment.ms.
      log.scrub.interval.ms | LONG | 604800000 | >= 1000 | used own cluster-wide | Least time from one check of all data in a directory to the next.
      log.scrub.io.max.bytes.per.second | LONG | 4194304 | >= 0 | used own cluster-wide | Bytes per second at which the checksums of a data directory are checked in the background; 0 for never.
      log.segment.bytes | INT | 1073741824 | >= 1048576 | used cluster-wide | Default of the topic setting segment.bytes.
      log.segment.delete.delay.ms | LONG | 60000 | >= 0 | used cluster-wide | Default of the topic setting file.delete.delay.ms.
      max.connection.creation.rate | INT | 2147483647 | >= 0 | used cluster-wide | Most connections a second, on each broker; others wait.
      max.connections | INT | 2147483647 | >= 0 | used cluster-wide | Most connections that the broker accepts.
      max.connections.per.ip | INT | 2147483647 | >= 0 | used cluster-wide | Most connections that the broker accepts from one address.
      max.connections.per.ip.overrides | STRING | "" | counts of hosts | used cluster-wide | Other values of max.connections.per.ip for some clients, as host:count separated by commas.
      max.decompressed.message.bytes | INT | 2147483639 | 1..2147483639 | used cluster-wide | Default of the topic setting max.decompressed.message.bytes.
      max.incremental.fetch.session.cache.slots | INT | 1000 | >= 0 | used | Most fetch sessions that the broker remembers.
      max.partitions.per.broker | INT | - | >= 1 | used own | Most partition replicas that the controller places on this broker; by default what three tenths of the heap hold.
      max.request.partition.size.limit | INT | 2000 | >= 1 | used | Most partitions that one request to describe topics is answered with.
      message.max.bytes | INT | 1048588 | >= 0 | used cluster-wide | Default of the topic setting max.message.bytes.
      metadata.log.dir | STRING | - | any | used | Directory of the metadata, which the node cannot do without; by default the first of log.dirs.
      metadata.log.max.record.bytes.between.snapshots | LONG | 20971520 | >= 1 | used | Bytes of metadata records after which a snapshot is written.
      metadata.log.max.snapshot.interval.ms | LONG | 3600000 | >= 0 |  | Known for compatibility with Kafka.
      metadata.log.segment.bytes | INT | 1073741824 | >= 8388608 |  | Known for compatibility with Kafka.
      metadata.log.segment.ms | LONG | 604800000 | any |  | Known for compatibility with Kafka.
      metadata.max.idle.interval.ms | INT | 500 | >= 0 |  | Known for compatibility with Kafka.
      metadata.max.retention.bytes | LONG | 104857600 | any |  | Known for compatibility with Kafka.
      metadata.max.retention.ms | LONG | 604800000 | any |  | Known for compatibility with Kafka.
      metric.reporters | LIST | org.apache.kafka.common.metrics.JmxReporter | unique | cluster-wide local-only | Known for compatibility with Kafka.
      metrics.max.series | INT | 100000 | >= 1000 | used own | Most series about single partitions, groups and clients on the metrics page; totals are always there.
      metrics.names | STRING | exporter | of exporter, grafana | used own | Names of the metrics on the page for Prometheus: those of the usual exporters, or also those of Grafana's integration.
      metrics.num.samples | INT | 2 | >= 1 |  | Known for compatibility with Kafka.
      metrics.recording.level | STRING | INFO | any |  | Known for compatibility with Kafka.
      metrics.sample.window.ms | LONG | 30000 | >= 1 |  | Known for compatibility with Kafka.
      min.insync.replicas | INT | 1 | >= 1 | used cluster-wide | Default of the topic setting min.insync.replicas.
      node.id | INT | 1 | >= 0 | used | Number of this node in the cluster.
      num.io.threads | INT | 8 | >= 1 | cluster-wide | Known for compatibility with Kafka.
      num.network.threads | INT | 3 | >= 1 | cluster-wide | Known for compatibility with Kafka.
      num.partitions | INT | 1 | >= 1 | used | Partitions of a topic that is created without saying how many.
      num.recovery.threads.per.data.dir | INT | 2 | >= 1 | cluster-wide | Known for compatibility with Kafka.
      num.replica.alter.log.dirs.threads | INT | - | any |  | Known for compatibility with Kafka.
      num.replica.fetchers | INT | 1 | >= 1 | cluster-wide | Known for compatibility with Kafka.
      offset.metadata.max.bytes | INT | 4096 | any | used | Most bytes of the text that a client may commit with an offset.
      offsets.commit.timeout.ms | INT | 5000 | >= 1 |  | Known for compatibility with Kafka.
      offsets.load.buffer.size | INT | 5242880 | >= 1 |  | Known for compatibility with Kafka.
      offsets.retention.check.interval.ms | LONG | 600000 | >= 1 | used | Time between two looks for offsets that have expired.
      offsets.retention.minutes | INT | 10080 | >= 1 | used | Time for which the offsets of a group are kept after its last member left.
      offsets.topic.compression.codec | INT | 0 | any |  | Known for compatibility with Kafka.
      offsets.topic.num.partitions | INT | 50 | >= 1 | used | Partitions of the topic of committed offsets, when it is created.
      offsets.topic.replication.factor | SHORT | 3 | >= 1 | used | Replicas of the topic of committed offsets, when it is created; by default as many as there are brokers, up to this.
      offsets.topic.segment.bytes | INT | 104857600 | >= 1 | used | Size of the segments of the topic of committed offsets, when it is created.
      otel.exporter.otlp.endpoint | STRING | "" | any | used own | Collector of OpenTelemetry that this node pushes its metrics to, as http://host:4318.
      otel.exporter.otlp.headers | PASSWORD | - | any | used own | Headers of these requests, as name=value pairs.
      otel.metric.export.interval | LONG | 60000 | >= 1000 | used own | Time between two pushes of metrics, in milliseconds.
      principal.builder.class | CLASS | org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder | any | per-broker local-only | Known for compatibility with Kafka.
      process.roles | LIST | broker,controller | some of broker, controller | used | What this process is: broker, controller or both.
      producer.id.expiration.check.interval.ms | INT | 600000 | >= 1 | used internal | How often producer ids are looked for that are to be forgotten.
      producer.id.expiration.ms | INT | 86400000 | >= 1 | used cluster-wide local-only | Time after its last record for which a producer id is remembered.
      producer.purgatory.purge.interval.requests | INT | 1000 | any |  | Known for compatibility with Kafka.
      producer.state.max.bytes | LONG | - | >= 65536 | used own | Heap for the sequence numbers of idempotent producers in all partitions of this broker; by default an eighth of the heap.
      queued.max.request.bytes | LONG | -1 | any | used | Most bytes of requests in memory at once, beside the read buffers of connections; -1 lets the broker choose.
      queued.max.requests | INT | 500 | >= 1 |  | Known for compatibility with Kafka.
      quota.window.num | INT | 11 | >= 1 |  | Known for compatibility with Kafka.
      quota.window.size.seconds | INT | 1 | >= 1 |  | Known for compatibility with Kafka.
      remote.fetch.max.wait.ms | INT | 500 | >= 1 | cluster-wide | Known for compatibility with Kafka.
      remote.list.offsets.request.timeout.ms | LONG | 30000 | >= 1 | cluster-wide | Known for compatibility with Kafka.
      remote.log.index.file.cache.total.size.bytes | LONG | 1073741824 | >= 1 | cluster-wide | Known for compatibility with Kafka.
      remote.log.index.file.cache.ttl.ms | LONG | 900000 | >= -1 | internal | Known for compatibility with Kafka.
      remote.log.manager.copier.thread.pool.size | INT | 10 | >= 1 | cluster-wide | Known for compatibility with Kafka.
      remote.log.manager.copy.max.bytes.per.second | LONG | 9223372036854775807 | >= 1 | cluster-wide | Known for compatibility with Kafka.
      remote.log.manager.copy.quota.window.num | INT | 11 | >= 1 |  | Known for compatibility with Kafka.
      remote.log.manager.copy.quota.window.size.seconds | INT | 1 | >= 1 |  | Known for compatibility with Kafka.
      remote.log.manager.expiration.thread.pool.size | INT | 10 | >= 1 | cluster-wide | Known for compatibility with Kafka.
      remote.log.manager.fetch.max.bytes.per.second | LONG | 9223372036854775807 | >= 1 | cluster-wide | Known for compatibility with Kafka.
      remote.log.manager.fetch.quota.window.num | INT | 11 | >= 1 |  | Known for compatibility with Kafka.
      remote.log.manager.fetch.quota.window.size.seconds | INT | 1 | >= 1 |  | Known for compatibility with Kafka.
      remote.log.manager.follower.thread.pool.size | INT | 2 | >= 1 | cluster-wide | Known for compatibility with Kafka.
      remote.log.manager.task.interval.ms | LONG | 30000 | >= 1 |  | Known for compatibility with Kafka.
      remote.log.manager.task.retry.backoff.max.ms | LONG | 30000 | >= 1 | internal | Known for compatibility with Kafka.
      remote.log.manager.task.retry.backoff.ms | LONG | 500 | >= 1 | internal | Known for compatibility with Kafka.
      remote.log.manager.task.retry.jitter | DOUBLE | 0.2 | 0..0.5 | internal | Known for compatibility with Kafka.
      remote.log.manager.thread.pool.size | INT | 2 | >= 1 |  | Known for compatibility with Kafka.
      remote.log.metadata.custom.metadata.max.bytes | INT | 128 | >= 0 |  | Known for compatibility with Kafka.
      remote.log.metadata.manager.class.name | STRING | org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager | not empty |  | Known for compatibility with Kafka.
      remote.log.metadata.manager.class.path | STRING | - | any |  | Known for compatibility with Kafka.
      remote.log.metadata.manager.impl.prefix | STRING | rlmm.config. | not empty |  | Known for compatibility with Kafka.
      remote.log.metadata.manager.listener.name | STRING | - | not empty |  | Known for compatibility with Kafka.
      remote.log.reader.max.pending.tasks | INT | 100 | >= 1 |  | Known for compatibility with Kafka.
      remote.log.reader.threads | INT | 10 | >= 1 | cluster-wide | Known for compatibility with Kafka.
      remote.log.storage.manager.class.name | STRING | - | not empty |  | Known for compatibility with Kafka.
      remote.log.storage.manager.class.path | STRING | - | any |  | Known for compatibility with Kafka.
      remote.log.storage.manager.impl.prefix | STRING | rsm.config. | not empty |  | Known for compatibility with Kafka.
      remote.log.storage.system.enable | BOOLEAN | false | any |  | Known for compatibility with Kafka.
      replica.alter.log.dirs.io.max.bytes.per.second | LONG | 9223372036854775807 | >= 0 | used dynamic-only cluster-wide | Bytes per second at which replicas are moved between log directories.
      replica.fetch.backoff.ms | INT | 1000 | >= 0 | used | The longest pause of a follower after an error, in milliseconds; the first pauses are shorter.
      replica.fetch.max.bytes | INT | 1048576 | >= 0 | used | Most bytes of one partition that a follower fetches at once.
      replica.fetch.min.bytes | INT | 1 | any | used | Bytes of records that are worth answering a follower for before its wait is over.
      replica.fetch.response.max.bytes | INT | 10485760 | >= 0 | used | Most bytes that a follower fetches at once.
      replica.fetch.wait.max.ms | INT | 500 | any | used | How long a leader waits for records for a follower, in milliseconds.
      replica.high.watermark.checkpoint.interval.ms | LONG | 5000 | any |  | Known for compatibility with Kafka.
      replica.lag.time.max.ms | LONG | 30000 | any | used | How long a follower may lag behind and count as in sync, in milliseconds.
      replica.selector.class | STRING | - | any | used | With org.apache.kafka.common.replica.RackAwareReplicaSelector consumers are sent to a replica in their rack; no other is known.
      replica.socket.receive.buffer.bytes | INT | 65536 | any |  | Known for compatibility with Kafka.
      replica.socket.timeout.ms | INT | 30000 | any |  | Known for compatibility with Kafka.
      replication.quota.window.num | INT | 11 | >= 1 |  | Known for compatibility with Kafka.
      replication.quota.window.size.seconds | INT | 1 | >= 1 |  | Known for compatibility with Kafka.
      request.timeout.ms | INT | 30000 | any |  | Known for compatibility with Kafka.
      sasl.client.callback.handler.class | CLASS | - | any |  | Known for compatibility with Kafka.
      sasl.enabled.mechanisms | LIST | GSSAPI | unique | used per-broker local-only | SASL mechanisms of a listener: SCRAM-SHA-512, SCRAM-SHA-256, PLAIN, OAUTHBEARER.
      sasl.jaas.config | PASSWORD | - | any | used per-broker local-only | Who a node is to others, and users of a listener; with the prefix listener.name.<listener>.<mechanism>.
      sasl.kerberos.kinit.cmd | STRING | /usr/bin/kinit | any | per-broker local-only | Known for compatibility with Kafka.
      sasl.kerberos.min.time.before.relogin | LONG | 60000 | any | per-broker | Known for compatibility with Kafka.
      sasl.kerberos.principal.to.local.rules | LIST | DEFAULT | unique | per-broker | Known for compatibility with Kafka.
      sasl.kerberos.service.name | STRING | - | any | per-broker | Known for compatibility with Kafka.
      sasl.kerberos.ticket.renew.jitter | DOUBLE | 0.05 | any | per-broker | Known for compatibility with Kafka.
      sasl.kerberos.ticket.renew.window.factor | DOUBLE | 0.8 | any | per-broker | Known for compatibility with Kafka.
      sasl.login.callback.handler.class | CLASS | - | any |  | Known for compatibility with Kafka.
      sasl.login.class | CLASS | - | any |  | Known for compatibility with Kafka.
      sasl.login.connect.timeout.ms | INT | - | any |  | Known for compatibility with Kafka.
      sasl.login.read.timeout.ms | INT | - | any |  | Known for compatibility with Kafka.
      sasl.login.refresh.buffer.seconds | SHORT | 300 | any | per-broker | Known for compatibility with Kafka.
      sasl.login.refresh.min.period.seconds | SHORT | 60 | any | per-broker | Known for compatibility with Kafka.
      sasl.login.refresh.window.factor | DOUBLE | 0.8 | any | per-broker | Known for compatibility with Kafka.
      sasl.login.refresh.window.jitter | DOUBLE | 0.05 | any | per-broker | Known for compatibility with Kafka.
      sasl.login.retry.backoff.max.ms | LONG | 10000 | any |  | Known for compatibility with Kafka.
      sasl.login.retry.backoff.ms | LONG | 100 | any |  | Known for compatibility with Kafka.
      sasl.mechanism.controller.protocol | STRING | GSSAPI | any | used | How nodes log in at the controller listener; by default the way that sasl.jaas.config is for.
      sasl.mechanism.inter.broker.protocol | STRING | GSSAPI | any | used per-broker local-only | How brokers log in to each other; by default the way that sasl.jaas.config is for.
      sasl.oauthbearer.allow.unverified.audience | BOOLEAN | false | any | used | Whether tokens for any audience are taken.
      sasl.oauthbearer.allow.unverified.issuer | BOOLEAN | false | any | used | Whether tokens of any issuer are taken.
      sasl.oauthbearer.assertion.algorithm | STRING | RS256 | any case of ES256, RS256 |  | Known for compatibility with Kafka.
      sasl.oauthbearer.assertion.claim.aud | STRING | - | any |  | Known for compatibility with Kafka.
      sasl.oauthbearer.assertion.claim.exp.seconds | INT | 300 | 0..86400 |  | Known for compatibility with Kafka.
      sasl.oauthbearer.assertion.claim.iss | STRING | - | any |  | Known for compatibility with Kafka.
      sasl.oauthbearer.assertion.claim.jti.include | BOOLEAN | false | any |  | Known for compatibility with Kafka.
      sasl.oauthbearer.assertion.claim.nbf.seconds | INT | 60 | 0..3600 |  | Known for compatibility with Kafka.
      sasl.oauthbearer.assertion.claim.sub | STRING | - | any |  | Known for compatibility with Kafka.
      sasl.oauthbearer.assertion.file | STRING | - | any |  | Known for compatibility with Kafka.
      sasl.oauthbearer.assertion.private.key.file | STRING | - | any |  | Known for compatibility with Kafka.
      sasl.oauthbearer.assertion.private.key.passphrase | PASSWORD | - | any |  | Known for compatibility with Kafka.
      sasl.oauthbearer.assertion.template.file | STRING | - | any |  | Known for compatibility with Kafka.
      sasl.oauthbearer.client.credentials.client.id | STRING | - | any |  | Known for compatibility with Kafka.
      sasl.oauthbearer.client.credentials.client.secret | PASSWORD | - | any |  | Known for compatibility with Kafka.
      sasl.oauthbearer.clock.skew.seconds | INT | 30 | any | used | How far the clock of who issues tokens may be off.
      sasl.oauthbearer.expected.audience | LIST | "" | unique | used | Audiences for which a token may be; needed for OAUTHBEARER.
      sasl.oauthbearer.expected.issuer | STRING | - | any | used | Who issues the tokens; needed for OAUTHBEARER.
      sasl.oauthbearer.jwks.endpoint.refresh.ms | LONG | 3600000 | any | used | Time after which the keys of the issuer are read again.
      sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms | LONG | 10000 | any | used | Longest pause after the keys of the issuer could not be read.
      sasl.oauthbearer.jwks.endpoint.retry.backoff.ms | LONG | 100 | any | used | First pause after the keys of the issuer could not be read; it doubles with each failure.
      sasl.oauthbearer.jwks.endpoint.url | STRING | - | any | used | Where the keys of the issuer are: an https, http or file URL.
      sasl.oauthbearer.jwt.retriever.class | CLASS | org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever | any |  | Known for compatibility with Kafka.
      sasl.oauthbearer.jwt.validator.class | CLASS | org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator | any |  | Known for compatibility with Kafka.
      sasl.oauthbearer.scope | STRING | - | any |  | Known for compatibility with Kafka.
      sasl.oauthbearer.scope.claim.name | STRING | scope | any |  | Known for compatibility with Kafka.
      sasl.oauthbearer.sub.claim.name | STRING | sub | any | used | Claim of a token that names the user.
      sasl.oauthbearer.token.endpoint.url | STRING | - | any |  | Known for compatibility with Kafka.
      sasl.server.callback.handler.class | CLASS | - | any |  | Known for compatibility with Kafka.
      sasl.server.max.receive.size | INT | 524288 | any | used | Largest request before a login.
      security.inter.broker.protocol | STRING | PLAINTEXT | of PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL | used | Protocol of the listener that brokers use among themselves, unless inter.broker.listener.name names it.
      security.providers | STRING | - | any |  | Known for compatibility with Kafka.
      server.max.startup.time.ms | LONG | 9223372036854775807 | >= 0 | internal | Known for compatibility with Kafka.
      share.coordinator.append.linger.ms | INT | -1 | >= -1 |  | Known for compatibility with Kafka.
      share.coordinator.cached.buffer.max.bytes | INT | 1048588 | >= 524288 | cluster-wide | Known for compatibility with Kafka.
      share.coordinator.cold.partition.snapshot.interval.ms | INT | 300000 | >= 1 | internal | Known for compatibility with Kafka.
      share.coordinator.load.buffer.size | INT | 5242880 | >= 1 |  | Known for compatibility with Kafka.
      share.coordinator.snapshot.update.records.per.snapshot | INT | 500 | 0..500 |  | Known for compatibility with Kafka.
      share.coordinator.state.topic.compression.codec | INT | 0 | any |  | Known for compatibility with Kafka.
      share.coordinator.state.topic.min.isr | SHORT | 2 | >= 1 |  | Known for compatibility with Kafka.
      share.coordinator.state.topic.num.partitions | INT | 50 | >= 1 |  | Known for compatibility with Kafka.
      share.coordinator.state.topic.prune.interval.ms | INT | 300000 | >= 1 | internal | Known for compatibility with Kafka.
      share.coordinator.state.topic.replication.factor | SHORT | 3 | >= 1 |  | Known for compatibility with Kafka.
      share.coordinator.state.topic.segment.bytes | INT | 104857600 | >= 1 |  | Known for compatibility with Kafka.
      share.coordinator.threads | INT | 1 | >= 1 |  | Known for compatibility with Kafka.
      share.coordinator.write.timeout.ms | INT | 5000 | >= 1 |  | Known for compatibility with Kafka.
      share.fetch.purgatory.purge.interval.requests | INT | 1000 | any |  | Known for compatibility with Kafka.
      socket.connection.setup.timeout.max.ms | LONG | 30000 | any |  | Known for compatibility with Kafka.
      socket.connection.setup.timeout.ms | LONG | 10000 | any |  | Known for compatibility with Kafka.
      socket.listen.backlog.size | INT | 1024 | >= 1 | used | Connections that may wait to be accepted; the kernel may allow fewer. Kafka's default is 50.
      socket.receive.buffer.bytes | INT | 102400 | any |  | Known for compatibility with Kafka.
      socket.request.max.bytes | INT | 104857600 | >= 1 | used | Largest request in bytes that is read.
      socket.send.buffer.bytes | INT | 102400 | any |  | Known for compatibility with Kafka.
      ssl.allow.dn.changes | BOOLEAN | false | any | used | Whether a key store that is set while the broker runs may have a certificate of another name.
      ssl.allow.san.changes | BOOLEAN | false | any | used | Whether a key store that is set while the broker runs may have a certificate with fewer alternative names.
      ssl.cipher.suites | LIST | "" | unique | used per-broker local-only | Cipher suites that are allowed; by default those of the JDK.
      ssl.client.auth | STRING | none | of required, requested, none | used per-broker local-only | Whether clients need a certificate: required, requested, none.
      ssl.enabled.protocols | LIST | TLSv1.2,TLSv1.3 | unique | used per-broker local-only | Versions of TLS that are allowed.
      ssl.endpoint.identification.algorithm | STRING | https | any | used per-broker local-only | Whether nodes check that the certificate of another is for its host; empty is no.
      ssl.engine.factory.class | CLASS | - | any | per-broker local-only | Known for compatibility with Kafka.
      ssl.key.password | PASSWORD | - | any | used per-broker | Password of the private key.
      ssl.keymanager.algorithm | STRING | SunX509 | any | per-broker | Known for compatibility with Kafka.
      ssl.keystore.certificate.chain | PASSWORD | - | any | used per-broker | Certificate of this node as PEM text, with those of who issued it.
      ssl.keystore.key | PASSWORD | - | any | used per-broker | Private key as PEM text.
      ssl.keystore.location | STRING | - | any | used per-broker | File with the private key and its certificates. A renewed file is taken for new connections.
      ssl.keystore.password | PASSWORD | - | any | used per-broker | Password of the file with the private key.
      ssl.keystore.type | STRING | JKS | any | used per-broker | Form of the file with the private key: PEM, PKCS12, JKS. PEM is recognised.
      ssl.principal.mapping.rules | STRING | DEFAULT | any | used | How the name in a certificate becomes that of a user; a certificate that fits no rule is refused.
      ssl.protocol | STRING | TLSv1.3 | any | per-broker | Known for compatibility with Kafka.
      ssl.provider | STRING | - | any | per-broker local-only | Known for compatibility with Kafka.
      ssl.secure.random.implementation | STRING | - | any | per-broker local-only | Known for compatibility with Kafka.
      ssl.trustmanager.algorithm | STRING | PKIX | any | per-broker | Known for compatibility with Kafka.
      ssl.truststore.certificates | PASSWORD | - | any | used per-broker | Authorities that are trusted, as PEM text.
      ssl.truststore.location | STRING | - | any | used per-broker | File with the authorities that are trusted. A renewed file is taken for new connections.
      ssl.truststore.password | PASSWORD | - | any | used per-broker | Password of the file with the authorities.
      ssl.truststore.type | STRING | JKS | any | used per-broker | Form of the file with the authorities: PEM, PKCS12, JKS. PEM is recognised.
      super.users | STRING | "" | any | used own | Who may do everything, as User:admin;User:other.
      telemetry.max.bytes | INT | 1048576 | >= 1 | used | Most bytes of the metrics that a client pushes at a time.
      transaction.abort.timed.out.transaction.cleanup.interval.ms | INT | 10000 | >= 1 |  | Known for compatibility with Kafka.
      transaction.max.timeout.ms | INT | 900000 | >= 1 | used | Longest timeout that a client can ask for its transactions.
      transaction.partition.verification.enable | BOOLEAN | true | any | used cluster-wide | Whether a partition asks the coordinator before it takes the first batch of a transaction.
      transaction.remove.expired.transaction.cleanup.interval.ms | INT | 3600000 | >= 1 | used | Time between two looks for transactional ids that have expired.
      transaction.state.log.load.buffer.size | INT | 5242880 | >= 1 |  | Known for compatibility with Kafka.
      transaction.state.log.min.isr | INT | 2 | >= 1 | used | Setting min.insync.replicas of the topic of transactions, when it is created.
      transaction.state.log.num.partitions | INT | 50 | >= 1 | used | Partitions of the topic of transactions, when it is created.
      transaction.state.log.replication.factor | SHORT | 3 | >= 1 | used | Replicas of the topic of transactions, when it is created; by default as many as there are brokers, up to this.
      transaction.state.log.segment.bytes | INT | 104857600 | >= 1 | used | Size of the segments of the topic of transactions, when it is created.
      transaction.state.max.bytes | LONG | - | >= 1048576 | used own | Heap for the transactional ids that this broker coordinates; by default a sixteenth of the heap.
      transaction.two.phase.commit.enable | BOOLEAN | false | any |  | Known for compatibility with Kafka.
      transactional.id.expiration.ms | INT | 604800000 | >= 1 | used | Time after its last transaction for which a transactional id is remembered.
      unclean.leader.election.enable | BOOLEAN | false | any | used cluster-wide | Default of the topic setting unclean.leader.election.enable.
      unclean.leader.election.interval.ms | LONG | 300000 | >= 1 | used internal | Time after which partitions without a leader are looked at again.
      unstable.api.versions.enable | BOOLEAN | false | any | internal | Known for compatibility with Kafka.
      unstable.feature.versions.enable | BOOLEAN | false | any | internal | Known for compatibility with Kafka.
      """;

  static final ConfigTable TABLE = ConfigTable.of(BROKER, "broker setting");

  private BrokerConfigText() {}
}
