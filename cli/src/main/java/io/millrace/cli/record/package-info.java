/// The commands for records: `produce`, `consume`, `tail`, `find` and `copy`.
@NullMarked
package io.millrace.cli.record;

import org.jspecify.annotations.NullMarked;
