/// How the metadata changes: each [io.millrace.metadata.controller.decision.Command] decides which
/// records make the change, and [ControllerRuntime] writes and applies them.
@NullMarked
package io.millrace.metadata.controller;

import org.jspecify.annotations.NullMarked;
