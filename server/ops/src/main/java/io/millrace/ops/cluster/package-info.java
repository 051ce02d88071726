/// What operators do with brokers, replicas and the backup.
@NullMarked
package io.millrace.ops.cluster;

import org.jspecify.annotations.NullMarked;
