package io.millrace.metadata;

import io.millrace.metadata.record.ClientQuotaRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The entity that quotas apply to. Each component that is present restricts it to one name, or to
/// [#DEFAULT], which covers every name without a quota of its own.
public record QuotaEntity(Optional<String> user, Optional<String> clientId, Optional<String> ip)
    implements Comparable<QuotaEntity> {
  public static final String DEFAULT = "";

  static QuotaEntity of(ClientQuotaRecord record) {
    QuotaEntity owner = new QuotaEntity(Optional.empty(), Optional.empty(), Optional.empty());
    for (ClientQuotaRecord.EntityData part : record.entity()) {
      owner =
          owner.with(part.entityType(), part.entityName() == null ? DEFAULT : part.entityName());
    }
    return owner;
  }

  /// Returns a copy with one component set. Throws `IllegalArgumentException` for an unknown type.
  public QuotaEntity with(String type, String name) {
    return switch (type) {
      case "user" -> new QuotaEntity(Optional.of(name), clientId, ip);
      case "client-id" -> new QuotaEntity(user, Optional.of(name), ip);
      case "ip" -> new QuotaEntity(user, clientId, Optional.of(name));
      default -> throw new IllegalArgumentException("there are no quotas for a " + type);
    };
  }

  /// The component of the given type, such as `client-id`.
  public Optional<String> part(String type) {
    return switch (type) {
      case "user" -> user;
      case "client-id" -> clientId;
      default -> ip;
    };
  }

  /// The record that sets or removes a quota of this entity.
  public ClientQuotaRecord toRecord(String key, Optional<Double> value) {
    List<ClientQuotaRecord.EntityData> parts = new ArrayList<>();
    for (String type : List.of("user", "client-id", "ip")) {
      part(type)
          .ifPresent(
              name ->
                  parts.add(
                      ClientQuotaRecord.EntityData.builder()
                          .entityType(type)
                          .entityName(name.equals(DEFAULT) ? null : name)
                          .build()));
    }
    return ClientQuotaRecord.builder()
        .entity(parts)
        .key(key)
        .value(value.orElse(0.0))
        .remove(value.isEmpty())
        .build();
  }

  /// Compares component by component, without building strings, because every request looks up
  /// quotas.
  @Override
  public int compareTo(QuotaEntity other) {
    int byUser = compare(user, other.user);
    int byClient = byUser != 0 ? byUser : compare(clientId, other.clientId);
    return byClient != 0 ? byClient : compare(ip, other.ip);
  }

  private static int compare(Optional<String> one, Optional<String> other) {
    return one.isPresent() && other.isPresent()
        ? one.get().compareTo(other.get())
        : Boolean.compare(one.isPresent(), other.isPresent());
  }
}
