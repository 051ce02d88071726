package io.millrace.metadata;

/// The committed view of the cluster's metadata. It may be ahead of what a broker has applied: for
/// example, the log of a new partition may not be open yet.
@FunctionalInterface
public interface CommittedMetadata {
  /// The newest committed image that this node has received.
  ClusterImage committed();
}
