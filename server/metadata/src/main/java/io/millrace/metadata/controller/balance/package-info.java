/// Plans and runs the moves of replicas that keep a cluster balanced. Start at [Planner].
@NullMarked
package io.millrace.metadata.controller.balance;

import org.jspecify.annotations.NullMarked;
