/// The APIs that serve producer ids and transactions.
@NullMarked
package io.millrace.broker.api.transaction;

import org.jspecify.annotations.NullMarked;
