/// The APIs that describe and change settings.
@NullMarked
package io.millrace.broker.api.setting;

import org.jspecify.annotations.NullMarked;
