@NullMarked
package io.millrace.cli.kafka;

import org.jspecify.annotations.NullMarked;
