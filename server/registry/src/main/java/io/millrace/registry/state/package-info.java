/// The state of the schema registry, and the records of its topic.
@NullMarked
package io.millrace.registry.state;

import org.jspecify.annotations.NullMarked;
