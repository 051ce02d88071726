/// The changes of mirrors in the metadata, and the controller's decisions on them.
@NullMarked
package io.millrace.mirror.state;

import org.jspecify.annotations.NullMarked;
