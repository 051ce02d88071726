package io.millrace.registry;

import static io.millrace.registry.MemoryRegistry.avro;
import static io.millrace.registry.MemoryRegistry.schema;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.registry.state.IdFloor;
import io.millrace.registry.state.StoreRecord;
import io.millrace.schema.model.SchemaException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The records of the registry's topic, and what compaction leaves of them.
final class TopicTest {
  private final MemoryRegistry registry = new MemoryRegistry();

  @Test
  void keysKeepTheirBytes() throws SchemaException {
    registry.call("PUT /config", "{'compatibility':'FULL'}");
    registry.call("PUT /mode/t", "{'mode':'READONLY'}");
    registry.register(":.c:s", schema("'int'"));
    registry.call("DELETE /subjects/:.c:s");
    registry.call("DELETE /subjects/:.c:s?permanent=true");
    assertThat(registry.log.stream().map(each -> each.key().replace('"', '\'')))
        .containsExactly(
            "{'keytype':'CONFIG','subject':null,'magic':0}",
            "{'keytype':'MODE','subject':'t','magic':0}",
            "{'keytype':'CONTEXT','tenant':'default','context':'.c','magic':0}",
            "{'keytype':'SCHEMA','subject':':.c:s','version':1,'magic':1}",
            "{'keytype':'DELETE_SUBJECT','subject':':.c:s','magic':0}",
            "{'keytype':'NOOP','subject':':.c:__highest_id','magic':0}",
            "{'keytype':'SCHEMA','subject':':.c:s','version':1,'magic':1}");
    assertThat(registry.log.getLast().value()).isNull();
  }

  @Test
  void skipsUnknownTypesAndFields() throws SchemaException {
    registry.append(new StoreRecord("{\"keytype\":\"ASSOC\"}", "{}"));
    registry.append(
        new StoreRecord(
            "{\"keytype\":\"SCHEMA\",\"subject\":\"s\",\"version\":4,\"magic\":1}",
            "{\"id\":9,\"schema\":\"{\\\"type\\\": \\\"int\\\"}\",\"other\":1}"));
    assertThat(registry.register("s", schema("'int'"))).isEqualTo(9);
    assertThat(registry.register("s", schema("'long'"))).isEqualTo(10);
  }

  @ParameterizedTest
  @ValueSource(strings = {"s", "s/versions/1", ":.c:s"})
  void noIdIsGivenTwiceAfterCompaction(String target) throws SchemaException {
    MemoryRegistry current = registry;
    for (int id = 1; id <= 3; id++) {
      assertThat(current.register(target.split("/", 2)[0], avro("f" + id))).isEqualTo(id);
      current.call("DELETE /subjects/" + target);
      current.call("DELETE /subjects/" + target + "?permanent=true");
      current = current.compacted();
    }
  }

  @Test
  void deletedVersionsStayDeletedAfterCompaction() throws SchemaException {
    registry.call("PUT /mode", "{'mode':'IMPORT'}");
    registry.register("s", avro("a").put("id", 5).put("version", 5));
    registry.call("DELETE /subjects/s");
    registry.register("s", avro("b").put("id", 2).put("version", 2));
    registry.call("DELETE /subjects/s");
    assertThat(registry.compacted().get("/subjects")).isEqualTo("[]");
    registry.register("s", avro("c").put("id", 1).put("version", 1));
    assertThat(registry.compacted().get("/subjects/s/versions")).isEqualTo("[1]");
  }

  @Test
  void theFloorOfIdsSurvivesCompactionAndLeavesIds() throws SchemaException {
    MemoryRegistry before = new MemoryRegistry();
    before.register("a", MemoryRegistry.avro("a"));
    before.append(StoreRecord.floor(IdFloor.after(before.state(), 7, 1, 1)));

    MemoryRegistry after = before.compacted();
    assertThat(after.state().floor()).isEqualTo(new IdFloor(7, 2_100_000, 0));
    assertThat(after.register("b", MemoryRegistry.avro("b"))).isEqualTo(2_100_001);
    after.append(StoreRecord.floor(IdFloor.after(after.state(), 8, 1_000_000, 2)));
    assertThat(after.register("c", MemoryRegistry.avro("c"))).isEqualTo(2_140_000_001);
  }
}
