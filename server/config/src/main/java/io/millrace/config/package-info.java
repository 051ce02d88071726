/// The configuration of a broker: [ServerProperties] collects the settings with their origins, and
/// [BrokerConfig] has them as typed records.
@NullMarked
package io.millrace.config;

import org.jspecify.annotations.NullMarked;
