@NullMarked
package io.millrace.broker.replicas;

import org.jspecify.annotations.NullMarked;
