/// The APIs that nodes send to the controller.
@NullMarked
package io.millrace.broker.api.controller;

import org.jspecify.annotations.NullMarked;
