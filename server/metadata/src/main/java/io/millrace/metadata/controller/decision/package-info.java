/// Commands to the controller, what they may depend on, and their results.
@NullMarked
package io.millrace.metadata.controller.decision;

import org.jspecify.annotations.NullMarked;
