/// Measures tiered storage and the backup against an S3 server on this machine.
@NullMarked
package io.millrace.bench.store;

import org.jspecify.annotations.NullMarked;
