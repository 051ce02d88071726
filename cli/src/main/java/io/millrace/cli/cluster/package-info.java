/// `millrace cluster`: starts a local cluster, and inspects or changes any cluster.
@NullMarked
package io.millrace.cli.cluster;

import org.jspecify.annotations.NullMarked;
