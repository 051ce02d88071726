package io.millrace.broker.api.access;

import io.millrace.broker.api.ControllerReply;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.host.Clock;
import io.millrace.listeners.quota.QuotaKey;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.QuotaEntity;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.access.AlterQuotas;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.AlterClientQuotasRequest;
import io.millrace.protocol.message.AlterClientQuotasResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeClientQuotasRequest;
import io.millrace.protocol.message.DescribeClientQuotasResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Handles the client quota APIs (KIP-546).
public final class QuotaHandlers {
  private static final List<String> ENTITY_TYPES = List.of("user", "client-id", "ip");

  private QuotaHandlers() {}

  /// Lists the quotas that match a filter.
  public record Describe(ClusterMetadata metadata)
      implements ApiHandler<DescribeClientQuotasRequest> {
    private static final byte MATCH_EXACT = 0;
    private static final byte MATCH_DEFAULT = 1;
    private static final byte MATCH_ANY_SPECIFIED = 2;

    @Override
    public ApiKey api() {
      return ApiKey.DESCRIBE_CLIENT_QUOTAS;
    }

    @Override
    public Optional<ApiMessage> failure(ErrorCode error, short version) {
      return Optional.of(failed(error, error.message()));
    }

    @Override
    public Reply handle(DescribeClientQuotasRequest request, RequestContext context) {
      Set<String> types = new HashSet<>();
      for (DescribeClientQuotasRequest.ComponentData component : request.components()) {
        Optional<ApiMessage> refusal = refusal(component, types);
        if (refusal.isPresent()) {
          return new Reply.Now(refusal.get());
        }
      }
      if (types.contains("ip") && types.size() > 1) {
        return new Reply.Now(
            failed(
                ErrorCode.INVALID_REQUEST, "an ip cannot be combined with a user or a client id"));
      }
      List<DescribeClientQuotasResponse.EntryData> entries = new ArrayList<>();
      metadata
          .committed()
          .quotas()
          .byOwner()
          .forEach(
              (owner, values) -> {
                if (fits(request, types, owner)) {
                  entries.add(
                      DescribeClientQuotasResponse.EntryData.builder()
                          .entity(entity(owner))
                          .values(
                              values.entrySet().stream()
                                  .map(
                                      each ->
                                          DescribeClientQuotasResponse.ValueData.builder()
                                              .key(each.getKey())
                                              .value(each.getValue())
                                              .build())
                                  .toList())
                          .build());
                }
              });
      return new Reply.Now(DescribeClientQuotasResponse.builder().entries(entries).build());
    }

    private static Optional<ApiMessage> refusal(
        DescribeClientQuotasRequest.ComponentData component, Set<String> types) {
      String type = component.entityType();
      if (!ENTITY_TYPES.contains(type)) {
        return Optional.of(
            type.isEmpty()
                ? failed(ErrorCode.INVALID_REQUEST, "an entity type is empty")
                : failed(
                    ErrorCode.UNSUPPORTED_VERSION, "there are no entities of type '" + type + "'"));
      }
      if (!types.add(type)) {
        return Optional.of(
            failed(ErrorCode.INVALID_REQUEST, "entity type " + type + " is named twice"));
      }
      byte match = component.matchType();
      boolean isSound =
          match >= MATCH_EXACT
              && match <= MATCH_ANY_SPECIFIED
              && (match == MATCH_EXACT) == (component.match() != null);
      return isSound
          ? Optional.empty()
          : Optional.of(
              failed(
                  ErrorCode.INVALID_REQUEST,
                  "match type "
                      + match
                      + " of entity type "
                      + type
                      + " is not valid with its name"));
    }

    private static boolean fits(
        DescribeClientQuotasRequest request, Set<String> types, QuotaEntity owner) {
      for (String type : ENTITY_TYPES) {
        if (request.strict() && !types.contains(type) && owner.part(type).isPresent()) {
          return false;
        }
      }
      return request.components().stream()
          .allMatch(
              component -> {
                Optional<String> part = owner.part(component.entityType());
                return switch (component.matchType()) {
                  case MATCH_EXACT ->
                      part.filter(
                              name ->
                                  !name.equals(QuotaEntity.DEFAULT)
                                      && name.equals(component.match()))
                          .isPresent();
                  case MATCH_DEFAULT -> part.equals(Optional.of(QuotaEntity.DEFAULT));
                  default -> part.isPresent();
                };
              });
    }

    private static List<DescribeClientQuotasResponse.EntityData> entity(QuotaEntity owner) {
      List<DescribeClientQuotasResponse.EntityData> parts = new ArrayList<>();
      for (String type : ENTITY_TYPES) {
        owner
            .part(type)
            .ifPresent(
                name ->
                    parts.add(
                        DescribeClientQuotasResponse.EntityData.builder()
                            .entityType(type)
                            .entityName(name.equals(QuotaEntity.DEFAULT) ? null : name)
                            .build()));
      }
      return parts;
    }

    private static DescribeClientQuotasResponse failed(ErrorCode error, String message) {
      return DescribeClientQuotasResponse.builder()
          .errorCode(error.code())
          .errorMessage(message)
          .entries(null)
          .build();
    }
  }

  /// Sets and removes quotas. The changes to one entity are atomic.
  static final class Alter implements ApiHandler<AlterClientQuotasRequest> {
    private final ControllerReply replies;

    Alter(ControllerRuntime controller, Clock clock) {
      this.replies = new ControllerReply(controller, clock);
    }

    @Override
    public ApiKey api() {
      return ApiKey.ALTER_CLIENT_QUOTAS;
    }

    @Override
    public Reply handle(AlterClientQuotasRequest request, RequestContext context) {
      List<AlterQuotas.Change> changes = new ArrayList<>();
      List<Outcome> outcomes = new ArrayList<>();
      Set<QuotaEntity> owners = new HashSet<>();
      for (AlterClientQuotasRequest.EntryData entry : request.entries()) {
        List<AlterQuotas.Change> ofEntry = new ArrayList<>();
        Outcome outcome = read(entry, owners, ofEntry);
        outcomes.add(outcome);
        if (outcome.isDone() && !request.validateOnly()) {
          changes.addAll(ofEntry);
        }
      }
      List<List<AlterClientQuotasResponse.EntityData>> entities =
          request.entries().stream().map(Alter::entity).toList();
      return replies.propose(
          new AlterQuotas(changes),
          ControllerReply.DEFAULT_TIMEOUT_MS,
          _ -> response(entities, outcomes),
          failure ->
              response(
                  entities,
                  outcomes.stream().map(each -> each.isDone() ? failure : each).toList()));
    }

    private static Outcome read(
        AlterClientQuotasRequest.EntryData entry,
        Set<QuotaEntity> owners,
        List<AlterQuotas.Change> changes) {
      QuotaEntity owner = new QuotaEntity(Optional.empty(), Optional.empty(), Optional.empty());
      if (entry.entity().isEmpty()) {
        return refused("a quota needs a user, a client id or an ip");
      }
      for (AlterClientQuotasRequest.EntityData part : entry.entity()) {
        if (!ENTITY_TYPES.contains(part.entityType())) {
          return refused("there are no quotas for a '" + part.entityType() + "'");
        }
        if (owner.part(part.entityType()).isPresent()) {
          return refused("entity type " + part.entityType() + " is named twice");
        }
        String name = part.entityName();
        if (name != null && name.isEmpty()) {
          return refused(
              "the name of the "
                  + part.entityType()
                  + " is empty; to set the default, give no name");
        }
        owner = owner.with(part.entityType(), name == null ? QuotaEntity.DEFAULT : name);
      }
      if (owner.ip().isPresent() && (owner.user().isPresent() || owner.clientId().isPresent())) {
        return refused("an ip cannot be combined with a user or a client id");
      }
      if (!owners.add(owner)) {
        return refused("the entity is named twice in the request");
      }
      Set<String> keys = new HashSet<>();
      for (AlterClientQuotasRequest.OpData change : entry.ops()) {
        if (!keys.add(change.key())) {
          return refused(change.key() + " is named twice");
        }
        Optional<QuotaKey> key = QuotaKey.forText(change.key());
        boolean isOfIp = key.equals(Optional.of(QuotaKey.CONNECTION_CREATION_RATE));
        if (key.isEmpty() || isOfIp != owner.ip().isPresent()) {
          return refused("there is no quota '" + change.key() + "' for this entity");
        }
        if (!change.remove() && !(change.value() > 0 && change.value() < Double.MAX_VALUE)) {
          return refused(change.key() + " must be more than 0, not " + change.value());
        }
        changes.add(
            new AlterQuotas.Change(
                owner,
                change.key(),
                change.remove() ? Optional.empty() : Optional.of(change.value())));
      }
      return Outcome.DONE;
    }

    private static Outcome refused(String why) {
      return new Outcome(ErrorCode.INVALID_REQUEST, why);
    }

    private static List<AlterClientQuotasResponse.EntityData> entity(
        AlterClientQuotasRequest.EntryData entry) {
      return entry.entity().stream()
          .map(
              part ->
                  AlterClientQuotasResponse.EntityData.builder()
                      .entityType(part.entityType())
                      .entityName(part.entityName())
                      .build())
          .toList();
    }

    private static ApiMessage response(
        List<List<AlterClientQuotasResponse.EntityData>> entities, List<Outcome> outcomes) {
      List<AlterClientQuotasResponse.EntryData> entries = new ArrayList<>();
      for (int i = 0; i < outcomes.size(); i++) {
        Outcome outcome = outcomes.get(i);
        entries.add(
            AlterClientQuotasResponse.EntryData.builder()
                .errorCode(outcome.error().code())
                .errorMessage(outcome.isDone() ? null : outcome.message())
                .entity(entities.get(i))
                .build());
      }
      return AlterClientQuotasResponse.builder().entries(entries).build();
    }
  }
}
