/// The APIs that describe, create, grow and delete topics.
@NullMarked
package io.millrace.broker.api.topic;

import org.jspecify.annotations.NullMarked;
