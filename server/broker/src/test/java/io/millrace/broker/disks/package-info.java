@NullMarked
package io.millrace.broker.disks;

import org.jspecify.annotations.NullMarked;
