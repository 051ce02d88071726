/// The rules and the REST API of the schema registry, as pure functions of its state.
@NullMarked
package io.millrace.registry;

import org.jspecify.annotations.NullMarked;
