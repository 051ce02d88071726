/// Topics that a broker creates itself: on first use by a client, or for the state of coordinators.
@NullMarked
package io.millrace.cluster.topics;

import org.jspecify.annotations.NullMarked;
