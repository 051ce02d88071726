/// The effective settings of this node: the static ones, and the dynamic ones in the metadata.
@NullMarked
package io.millrace.listeners.settings;

import org.jspecify.annotations.NullMarked;
