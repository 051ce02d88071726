/// Commands that create, grow and delete topics.
@NullMarked
package io.millrace.metadata.controller.topic;

import org.jspecify.annotations.NullMarked;
