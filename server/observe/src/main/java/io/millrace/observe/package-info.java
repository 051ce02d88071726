/// The parts of a node that record and push what it does.
@NullMarked
package io.millrace.observe;

import org.jspecify.annotations.NullMarked;
