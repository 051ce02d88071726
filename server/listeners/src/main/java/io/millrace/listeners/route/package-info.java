/// An API as a listener serves it: a handler behind its guard.
@NullMarked
package io.millrace.listeners.route;

import org.jspecify.annotations.NullMarked;
