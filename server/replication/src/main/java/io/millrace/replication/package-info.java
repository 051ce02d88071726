/// The replicas that a broker hosts. It leads some partitions ([LedPartition]) and follows the
/// leaders of others ([FollowedPartition]). It advances their high watermarks, and serves fetches
/// ([FetchSession]).
@NullMarked
package io.millrace.replication;

import org.jspecify.annotations.NullMarked;
