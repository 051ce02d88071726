package io.millrace.registry;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.registry.state.StoreRecord;
import java.util.List;

/// The result of a call: the response, and the records that must be committed before it is sent.
public record Outcome(String response, List<StoreRecord> records) {
  static Outcome of(JsonNode response) {
    return of(response, List.of());
  }

  static Outcome of(JsonNode response, List<StoreRecord> records) {
    return new Outcome(response.toString(), records);
  }
}
