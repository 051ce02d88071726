/// What a program can see of its client: events, metrics and traces.
@NullMarked
package io.millrace.client.observe;

import org.jspecify.annotations.NullMarked;
