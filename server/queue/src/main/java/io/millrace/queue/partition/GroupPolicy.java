package io.millrace.queue.partition;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Settings;
import io.millrace.queue.window.QueuePolicy;

/// The current [QueuePolicy] of a group. Settings are parsed again only after they have changed.
public final class GroupPolicy {
  private final QueueServices services;
  private final String groupId;
  private volatile Parsed parsed;

  private record Parsed(Settings settings, QueuePolicy policy) {}

  public GroupPolicy(QueueServices services, String groupId) {
    this.services = services;
    this.groupId = groupId;
    this.parsed = parse(services, groupId, services.metadata().committed());
  }

  private static Parsed parse(QueueServices services, String groupId, ClusterImage image) {
    return new Parsed(
        image.settings(), QueuePolicy.of(services.groupSettings().apply(image, groupId)));
  }

  @SuppressWarnings("ReferenceEquality") // images share their settings until one changes
  public QueuePolicy get() {
    ClusterImage image = services.metadata().committed();
    Parsed known = parsed;
    if (known.settings != image.settings()) {
      known = parse(services, groupId, image);
      parsed = known;
    }
    return known.policy;
  }
}
