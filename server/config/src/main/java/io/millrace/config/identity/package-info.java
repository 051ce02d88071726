/// The settings by which an identity provider names users and groups.
@NullMarked
package io.millrace.config.identity;

import org.jspecify.annotations.NullMarked;
