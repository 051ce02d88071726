/// Commands that change settings and feature levels.
@NullMarked
package io.millrace.metadata.controller.config;

import org.jspecify.annotations.NullMarked;
