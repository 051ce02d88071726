@NullMarked
package io.millrace.metadata.controller.archive;

import org.jspecify.annotations.NullMarked;
