/// `millrace kafka`: the scripts of Kafka that compose files run inside a broker's container.
@NullMarked
package io.millrace.cli.kafka;

import org.jspecify.annotations.NullMarked;
