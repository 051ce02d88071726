/// Settings: their names, allowed values and meanings. Names, types, defaults and limits are
/// Kafka's, in one table per type of resource (`src/main/settings`). A test compares the tables
/// with Kafka's own.
@NullMarked
package io.millrace.metadata.config;

import org.jspecify.annotations.NullMarked;
