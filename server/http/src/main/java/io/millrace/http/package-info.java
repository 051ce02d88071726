/// The HTTP server of a node, and calls to other servers.
@NullMarked
package io.millrace.http;

import org.jspecify.annotations.NullMarked;
