package io.millrace.main;

import io.millrace.broker.Feature;
import io.millrace.mirror.node.Mirroring;
import io.millrace.observe.Observability;
import io.millrace.queue.Queues;
import io.millrace.registry.node.SchemaRegistry;
import io.millrace.tables.node.TopicTables;
import io.millrace.tiering.node.Tiering;
import io.millrace.undelete.Undelete;
import java.util.List;

/// What a node has beyond its core.
public final class AllFeatures {
  /// In the order in which their parts start.
  public static final List<Feature> LIST =
      List.of(
          new Queues(), // share groups
          new SchemaRegistry(), // schemas and the validation of records
          new Mirroring(), // copies of other clusters; it truncates before tiering resumes a log
          new Tiering(), // tiered topics and the backup
          new TopicTables(), // topics as Iceberg tables
          new Undelete(), // the trash
          new Observability()); // history, audit and pushed metrics

  private AllFeatures() {}
}
