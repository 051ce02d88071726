/// Names the libraries of compression codecs.
@NullMarked
package io.millrace.client.internal.record;

import org.jspecify.annotations.NullMarked;
