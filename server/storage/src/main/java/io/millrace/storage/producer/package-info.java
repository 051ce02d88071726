/// The state of idempotent and transactional producers in a log, with its snapshots.
@NullMarked
package io.millrace.storage.producer;

import org.jspecify.annotations.NullMarked;
