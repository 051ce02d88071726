/// Mirrors between real processes.
@NullMarked
package io.millrace.interop.mirror;

import org.jspecify.annotations.NullMarked;
