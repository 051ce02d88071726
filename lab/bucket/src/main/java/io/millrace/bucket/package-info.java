/// An S3 server and a faulty proxy, for tests and benchmarks.
@NullMarked
package io.millrace.bucket;

import org.jspecify.annotations.NullMarked;
