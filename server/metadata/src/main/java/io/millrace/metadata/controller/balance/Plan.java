package io.millrace.metadata.controller.balance;

import io.millrace.metadata.controller.partition.Move;
import java.util.List;
import java.util.SortedMap;

/// What the [Planner] would do.
///
/// @param moves the most urgent first
/// @param replicas the number of replicas on each broker after all moves, those in progress too
/// @param problems by broker, why replicas that have to leave it cannot
public record Plan(
    List<Move> moves,
    SortedMap<Integer, Integer> replicas,
    SortedMap<Integer, List<String>> problems) {}
