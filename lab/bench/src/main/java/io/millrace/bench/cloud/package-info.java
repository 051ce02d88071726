/// Makes a local disk behave like the network volume of a cloud.
@NullMarked
package io.millrace.bench.cloud;

import org.jspecify.annotations.NullMarked;
