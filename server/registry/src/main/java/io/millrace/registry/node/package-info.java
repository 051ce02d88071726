/// The schema registry in a broker: its topic, its API, and the validation of records.
@NullMarked
package io.millrace.registry.node;

import org.jspecify.annotations.NullMarked;
