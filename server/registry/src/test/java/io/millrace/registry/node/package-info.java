@NullMarked
package io.millrace.registry.node;

import org.jspecify.annotations.NullMarked;
