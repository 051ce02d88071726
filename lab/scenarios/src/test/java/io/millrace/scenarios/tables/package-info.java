/// The tables of topics, in the simulator.
@NullMarked
package io.millrace.scenarios.tables;

import org.jspecify.annotations.NullMarked;
