/// Judges what the swarm observes, without IO. Start at [io.millrace.scenarios.oracle.Ledger] and
/// [io.millrace.scenarios.oracle.Excuse].
@NullMarked
package io.millrace.scenarios.oracle;

import org.jspecify.annotations.NullMarked;
