/// What the APIs of all subjects share: routes, guards and replies. Each subpackage has the
/// handlers, guards and routes of one subject. A handler's `handle` method reads top-down:
/// validate, call, respond.
@NullMarked
package io.millrace.broker.api;

import org.jspecify.annotations.NullMarked;
