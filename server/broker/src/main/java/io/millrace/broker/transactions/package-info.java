/// Transactions outside of their coordinator: producer ids, markers in partitions on all brokers,
/// and the verification of records before they are written.
@NullMarked
package io.millrace.broker.transactions;

import org.jspecify.annotations.NullMarked;
