/// The replicas that a broker hosts. It leads some partitions ([LedPartition]) and follows the
/// leaders of others ([FollowedPartition]). It moves their high watermarks, and answers fetches
/// ([FetchSession]).
@NullMarked
package io.millrace.replication;

import org.jspecify.annotations.NullMarked;
