package io.millrace.console;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.client.Client;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.access.Machinery;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.message.AlterClientQuotasRequest;
import io.millrace.protocol.message.AlterClientQuotasResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeClientQuotasRequest;
import io.millrace.protocol.message.DescribeClientQuotasResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.schema.model.Json;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;

/// The quotas of users, clients and addresses. An entity is an object such as `{"user":"ann"}`, in
/// which `null` names the default.
final class QuotaPages {
  private QuotaPages() {}

  static void list(Client client, Lines lines) throws IOException {
    DescribeClientQuotasResponse response =
        Machinery.of(client)
            .atAny(
                "listing quotas",
                VersionedRequest.of(
                    ApiKey.DESCRIBE_CLIENT_QUOTAS,
                    1,
                    DescribeClientQuotasRequest.builder().build()),
                DescribeClientQuotasResponse.class,
                answer -> ErrorCode.forCode(answer.errorCode()));
    ClientException.Refused.ensureDone(
        "listing quotas", response.errorCode(), response.errorMessage());
    for (DescribeClientQuotasResponse.EntryData entry :
        Objects.requireNonNullElse(
            response.entries(), List.<DescribeClientQuotasResponse.EntryData>of())) {
      JsonLine entity = new JsonLine();
      entry.entity().forEach(part -> entity.put(part.entityType(), part.entityName()));
      for (DescribeClientQuotasResponse.ValueData value : entry.values()) {
        lines.add(
            new JsonLine()
                .raw("entity", entity.toString())
                .put("name", value.key())
                .put(
                    "value",
                    BigDecimal.valueOf(value.value()).stripTrailingZeros().toPlainString()));
      }
    }
  }

  /// Sets a quota, or removes it if the value is empty. The body has the fields of [#list].
  static void set(Client client, String body) throws IOException {
    JsonNode json = Json.parse(body);
    String value = json.path("value").asText();
    if (!value.matches("(\\d{1,18}(\\.\\d{1,9})?)?")) {
      throw new IllegalArgumentException("the quota '" + Json.excerpt(value) + "' is not a number");
    }
    var entity =
        json.path("entity").properties().stream()
            .map(
                part ->
                    AlterClientQuotasRequest.EntityData.builder()
                        .entityType(part.getKey())
                        .entityName(part.getValue().textValue())
                        .build())
            .toList();
    var change =
        AlterClientQuotasRequest.OpData.builder()
            .key(json.path("name").asText())
            .remove(value.isEmpty())
            .value(value.isEmpty() ? 0 : Double.parseDouble(value))
            .build();
    var request =
        AlterClientQuotasRequest.builder()
            .entries(
                List.of(
                    AlterClientQuotasRequest.EntryData.builder()
                        .entity(entity)
                        .ops(List.of(change))
                        .build()))
            .build();
    var result =
        Machinery.of(client)
            .atAny(
                "setting a quota",
                VersionedRequest.of(ApiKey.ALTER_CLIENT_QUOTAS, 1, request),
                AlterClientQuotasResponse.class,
                answer -> ErrorCode.forCode(answer.entries().getFirst().errorCode()))
            .entries()
            .getFirst();
    ClientException.Refused.ensureDone(
        "setting a quota", result.errorCode(), result.errorMessage());
  }
}
