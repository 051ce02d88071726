/// A node: [BrokerServer] makes its parts, connects them, and starts and stops them in order.
@NullMarked
package io.millrace.broker;

import org.jspecify.annotations.NullMarked;
