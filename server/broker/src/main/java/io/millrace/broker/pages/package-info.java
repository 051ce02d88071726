/// The HTTP pages of a node, for metrics and health, and their access control.
@NullMarked
package io.millrace.broker.pages;

import org.jspecify.annotations.NullMarked;
