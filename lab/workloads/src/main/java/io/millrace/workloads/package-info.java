/// Workloads of Millrace's own client. They run on any host, simulated or real.
@NullMarked
package io.millrace.workloads;

import org.jspecify.annotations.NullMarked;
