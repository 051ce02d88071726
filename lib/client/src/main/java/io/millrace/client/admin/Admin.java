package io.millrace.client.admin;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.fetch.Offsets;

/// Inspects and administers a cluster.
///
/// @param offsets looks up start and end offsets, including records of open transactions
public record Admin(
    Topics topics,
    Settings settings,
    Groups groups,
    Users users,
    AccessRules accessRules,
    Offsets offsets) {
  public static Admin of(Cluster cluster) {
    return new Admin(
        new Topics(cluster),
        new Settings(cluster),
        new Groups(cluster),
        new Users(cluster),
        new AccessRules(cluster),
        new Offsets(cluster, false));
  }

  /// Returns the calls for share groups. [#groups] lists, describes and deletes them.
  public Queues queues() {
    return groups.queues();
  }
}
