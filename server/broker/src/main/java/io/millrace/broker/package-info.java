/// A node: [BrokerServer] creates its parts, connects them, and starts and stops them in order.
@NullMarked
package io.millrace.broker;

import org.jspecify.annotations.NullMarked;
