package io.millrace.client.admin;

import io.millrace.protocol.Uuid;
import java.time.Instant;

/// A deleted topic that can be undeleted.
///
/// @param id tells apart the deleted topics of one name
/// @param expiresAt when it is purged, unless a disk needs its space earlier
public record DeletedTopic(
    String name, Uuid id, int partitions, Instant deletedAt, Instant expiresAt) {}
