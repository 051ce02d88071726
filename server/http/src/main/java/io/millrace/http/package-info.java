/// A small HTTP server for metrics, health checks and the console, and calls to other servers.
@NullMarked
package io.millrace.http;

import org.jspecify.annotations.NullMarked;
