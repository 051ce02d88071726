/// What an operator does with a mirror.
@NullMarked
package io.millrace.mirror.operation;

import org.jspecify.annotations.NullMarked;
