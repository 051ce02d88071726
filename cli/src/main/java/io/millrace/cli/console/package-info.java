/// Connects the web console to a cluster, for `millrace console` and inside a server.
@NullMarked
package io.millrace.cli.console;

import org.jspecify.annotations.NullMarked;
