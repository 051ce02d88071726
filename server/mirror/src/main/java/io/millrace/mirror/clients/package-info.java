/// Serves the producers and groups that have moved here before their topics.
@NullMarked
package io.millrace.mirror.clients;

import org.jspecify.annotations.NullMarked;
