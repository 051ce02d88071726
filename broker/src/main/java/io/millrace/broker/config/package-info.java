/// The configuration of a broker: [ServerProperties] gathers what was given and where,
/// [BrokerConfig] is what the code reads.
@NullMarked
package io.millrace.broker.config;

import org.jspecify.annotations.NullMarked;
