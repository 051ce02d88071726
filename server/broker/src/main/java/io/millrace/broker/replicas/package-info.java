/// The replicas on this broker: opened, led, followed, moved and deleted as the metadata says.
@NullMarked
package io.millrace.broker.replicas;

import org.jspecify.annotations.NullMarked;
