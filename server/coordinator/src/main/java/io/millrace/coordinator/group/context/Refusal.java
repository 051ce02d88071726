package io.millrace.coordinator.group.context;

import io.millrace.protocol.message.ErrorCode;

/// An error code with a message for the client's log.
public record Refusal(ErrorCode error, String message) {}
