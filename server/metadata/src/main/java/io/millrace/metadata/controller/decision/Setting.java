package io.millrace.metadata.controller.decision;

import org.jspecify.annotations.Nullable;

/// A setting that a client sets on a topic or another resource.
///
/// @param value the value; null if the client left it out by mistake
public record Setting(String name, @Nullable String value) {}
