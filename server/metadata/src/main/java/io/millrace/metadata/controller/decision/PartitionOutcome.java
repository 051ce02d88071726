package io.millrace.metadata.controller.decision;

/// The outcome for one partition of a command.
public record PartitionOutcome(String topic, int partition, Outcome outcome) {}
