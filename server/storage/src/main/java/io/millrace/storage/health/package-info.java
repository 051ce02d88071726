/// The health of a log directory: failure, hanging disk, lack of space and reported damage.
@NullMarked
package io.millrace.storage.health;

import org.jspecify.annotations.NullMarked;
