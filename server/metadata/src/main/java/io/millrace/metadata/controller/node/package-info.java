/// Commands that register, fence and remove nodes, and record the state of their directories.
@NullMarked
package io.millrace.metadata.controller.node;

import org.jspecify.annotations.NullMarked;
