/// The HTTP pages of a node, for metrics and health, and their access control.
@NullMarked
package io.millrace.listeners.pages;

import org.jspecify.annotations.NullMarked;
