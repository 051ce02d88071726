@NullMarked
package io.millrace.broker.transactions;

import org.jspecify.annotations.NullMarked;
