/// Requests to the source of a mirror, and the same requests to this cluster.
@NullMarked
package io.millrace.mirror.remote;

import org.jspecify.annotations.NullMarked;
