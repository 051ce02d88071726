/// Tests of the planners of uploads.
@NullMarked
package io.millrace.tiering.upload;

import org.jspecify.annotations.NullMarked;
