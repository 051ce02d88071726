package io.millrace.mirror.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.broker.api.access.AclHandlers;
import io.millrace.listeners.quota.QuotaKey;
import io.millrace.metadata.Acl;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.QuotaEntity;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.log.RecordFrame;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.MirrorProgressRecord;
import io.millrace.metadata.record.MirrorProgressRecord.CopiedQuota;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.metadata.record.RemoveAccessControlEntryRecord;
import io.millrace.mirror.remote.Brokers;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.mirror.state.Refusal;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeAclsRequest;
import io.millrace.protocol.message.DescribeAclsResponse;
import io.millrace.protocol.message.DescribeClientQuotasRequest;
import io.millrace.protocol.message.DescribeClientQuotasResponse;
import io.millrace.protocol.message.DescribeUserScramCredentialsRequest;
import io.millrace.protocol.message.DescribeUserScramCredentialsResponse;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/// Compares the source's ACLs, quotas and users with this cluster's. It removes only ACLs and
/// quotas that it has copied. Each instance is used once.
public final class AccessSync {
  private static final byte ANY = 1;
  private static final byte DENY = 2;
  private static final byte ALLOW = 3;

  /// The ids of copied ACLs begin with these bits and a hash of the mirror's name.
  private static final long MARK = 0x6d69_7200_0000_0000L;

  private final MirrorServices services;
  private final MirrorRecord mirror;
  private final Brokers source;
  private final ClusterImage image;
  private final List<Acl> own = new ArrayList<>();
  private final List<MetadataRecord> changes = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();

  private boolean adoptsCommon;

  public AccessSync(MirrorServices services, MirrorRecord mirror, Brokers source) {
    this.services = services;
    this.mirror = mirror;
    this.source = source;
    this.image = services.image();
  }

  /// Treats what both clusters have as copied, so that the source can revoke it from now on.
  public void adoptCommon() {
    adoptsCommon = true;
  }

  /// What cannot be copied, each with the way out.
  public List<String> notes() {
    return notes;
  }

  /// The ACLs of this cluster that the source lacks, and that stay.
  public List<String> describeOwn() {
    return own.stream()
        .map(
            acl ->
                "The source lacks an ACL of %s for '%s'. If it was revoked there, delete it here"
                    .formatted(acl.principal(), acl.resourceName()))
        .toList();
  }

  /// Returns the changes that make this cluster follow the source.
  public List<MetadataRecord> plan() throws IOException, InterruptedException {
    if (!mirror.skipsAccess()) {
      planAcls();
      planQuotas();
      listUsers();
    }
    return changes;
  }

  private void planAcls() throws IOException, InterruptedException {
    Optional<List<Acl>> read = readAcls();
    if (read.isEmpty()) {
      return; // One broker without an authorizer must not remove the copied ones.
    }
    MembershipSync memberships = new MembershipSync(services, mirror, source);
    changes.addAll(memberships.plan(adoptsCommon, notes));
    Set<Acl> wanted = enforceable(read.get(), memberships.knownGroups(), notes);
    if (!wanted.isEmpty() && services.broker().authorizer().isEmpty()) {
      throw new Refusal(
          "the source has ACLs, but this cluster would let everybody read its records. Set authorizer.class.name on all nodes, or add the mirror with --no-acls");
    }
    long mark = mark(mirror.name());
    Set<Acl> missing = new LinkedHashSet<>(wanted);
    image
        .accessRules()
        .byId()
        .forEach(
            (id, acl) -> {
              boolean isCopied = id.mostSignificantBits() == mark;
              if (wanted.contains(acl) ? adoptsCommon && !isCopied : isCopied) {
                changes.add(RemoveAccessControlEntryRecord.builder().id(id).build());
              } else if (wanted.contains(acl)) {
                missing.remove(acl);
              } else {
                own.add(acl);
              }
            });
    missing.forEach(acl -> changes.add(acl.toRecord(idOf(acl, mark))));
  }

  /// The id depends only on the ACL, so that two tasks do not copy it twice.
  private static Uuid idOf(Acl acl, long mark) {
    ByteBuffer frame = RecordFrame.frame(acl.toRecord(Uuid.ZERO));
    byte[] bytes = new byte[frame.remaining()];
    frame.get(bytes);
    return new Uuid(mark, UUID.nameUUIDFromBytes(bytes).getLeastSignificantBits());
  }

  private static long mark(String mirror) {
    CRC32C hash = new CRC32C();
    hash.update(mirror.getBytes(UTF_8));
    return MARK | hash.getValue();
  }

  private Optional<List<Acl>> readAcls() throws IOException, InterruptedException {
    var request =
        DescribeAclsRequest.builder()
            .resourceTypeFilter(ANY)
            .resourceNameFilter(null)
            .patternTypeFilter(ANY)
            .principalFilter(null)
            .hostFilter(null)
            .operation(ANY)
            .permissionType(ANY)
            .build();
    DescribeAclsResponse response =
        source.tryCall(ApiKey.DESCRIBE_ACLS, 3, request, DescribeAclsResponse.class).orElse(null);
    if (response == null || response.errorCode() == ErrorCode.SECURITY_DISABLED.code()) {
      return Optional.empty();
    }
    checkPermitted(response.errorCode(), "ACLs", "Describe");
    return Optional.of(
        response.resources().stream()
            .flatMap(
                resource ->
                    resource.acls().stream()
                        .map(
                            each ->
                                new Acl(
                                    resource.resourceType(),
                                    resource.resourceName(),
                                    resource.patternType(),
                                    each.principal(),
                                    each.host(),
                                    each.operation(),
                                    each.permissionType())))
            .toList());
  }

  private void checkPermitted(short error, String subject, String operation) throws IOException {
    if (error == ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code()) {
      throw new Refusal(
          "the mirror may not read the source's %s. Allow its user %s on the cluster, or add the mirror with --no-acls",
          subject, operation);
    }
    source.check(error, "its " + subject);
  }

  /// Replaces the ACLs whose principal or host this cluster does not know, so that they open
  /// nothing. A deny then holds for all users. An allow becomes a deny that matches nobody, because
  /// a resource without any ACL may be open to all.
  static Set<Acl> enforceable(List<Acl> all, Predicate<String> isKnownGroup, List<String> notes)
      throws Refusal {
    Set<Acl> kept = new LinkedHashSet<>();
    for (Acl acl : all) {
      boolean lacksMembers = acl.isForGroup() && !isKnownGroup.test(acl.principal());
      Outcome outcome =
          lacksMembers
              ? Outcome.failed(
                  ErrorCode.INVALID_REQUEST,
                  "the group has no members here, until 'millrace user join' or "
                      + BrokerKeys.SASL_OAUTHBEARER_GROUPS_CLAIM_NAME
                      + " gives it some")
              : AclHandlers.check(acl);
      if (outcome.isDone()) {
        kept.add(acl);
        continue;
      }
      boolean allows = acl.permission() == ALLOW;
      Acl closed =
          new Acl(
              acl.resourceType(),
              acl.resourceName(),
              acl.patternType(),
              allows ? "User:(not copied)" : "User:*",
              "*",
              acl.operation(),
              DENY);
      if (AclHandlers.check(closed).isDone()) {
        kept.add(closed);
      } else if (!allows) {
        throw new Refusal(
            "the deny ACL of %s for '%s' cannot be copied: %s. Replace it at the source, or use --no-acls",
            acl.principal(), acl.resourceName(), outcome.message());
      }
      notes.add(
          "The ACL of %s for '%s' %s: %s%s"
              .formatted(
                  acl.principal(),
                  acl.resourceName(),
                  allows ? "is not copied" : "denies all users here",
                  outcome.message(),
                  lacksMembers ? "" : ". Replace it at the source"));
    }
    return kept;
  }

  private void planQuotas() throws IOException, InterruptedException {
    MirrorProgressRecord progress = image.mirrors().progressOf(mirror.name());
    Set<CopiedQuota> before = new LinkedHashSet<>(progress.quotas());
    Set<CopiedQuota> now = readQuotas();
    if (now.equals(before)) {
      return;
    }
    before.stream()
        .filter(
            each ->
                !now.contains(each)
                    && Objects.equals(
                        image.quotas().of(entity(each)).get(each.key()), each.value()))
        .forEach(each -> changes.add(entity(each).toRecord(each.key(), Optional.empty())));
    now.stream()
        .filter(each -> !before.contains(each))
        .forEach(each -> changes.add(entity(each).toRecord(each.key(), Optional.of(each.value()))));
    changes.add(
        services.image().mirrors().progressOf(mirror.name()).toBuilder()
            .quotas(List.copyOf(now))
            .build());
  }

  private static QuotaEntity entity(CopiedQuota quota) {
    return new QuotaEntity(
        Optional.ofNullable(quota.user()),
        Optional.ofNullable(quota.clientId()),
        Optional.ofNullable(quota.ip()));
  }

  private Set<CopiedQuota> readQuotas() throws IOException, InterruptedException {
    var response =
        source
            .tryCall(
                ApiKey.DESCRIBE_CLIENT_QUOTAS,
                1,
                DescribeClientQuotasRequest.builder().build(),
                DescribeClientQuotasResponse.class)
            .orElse(null);
    if (response == null) {
      notes.add("The source cannot list its quotas. Set them here by hand");
      return Set.of();
    }
    checkPermitted(response.errorCode(), "quotas", "DescribeConfigs");
    Set<CopiedQuota> quotas = new LinkedHashSet<>();
    for (var entry :
        Objects.requireNonNullElse(
            response.entries(), List.<DescribeClientQuotasResponse.EntryData>of())) {
      Map<String, String> parts = new TreeMap<>();
      entry
          .entity()
          .forEach(
              each ->
                  parts.put(
                      each.entityType(),
                      Objects.requireNonNullElse(each.entityName(), QuotaEntity.DEFAULT)));
      for (var value : entry.values()) {
        if (List.of("user", "client-id", "ip").containsAll(parts.keySet())
            && QuotaKey.forText(value.key()).isPresent()
            && value.value() > 0) {
          quotas.add(
              CopiedQuota.builder()
                  .user(parts.get("user"))
                  .clientId(parts.get("client-id"))
                  .ip(parts.get("ip"))
                  .key(value.key())
                  .value(value.value())
                  .build());
        } else {
          notes.add(
              "Quota %s=%s of %s is not copied: this cluster has no such quota"
                  .formatted(value.key(), value.value(), parts));
        }
      }
    }
    return quotas;
  }

  private void listUsers() throws IOException, InterruptedException {
    var response =
        source
            .tryCall(
                ApiKey.DESCRIBE_USER_SCRAM_CREDENTIALS,
                0,
                DescribeUserScramCredentialsRequest.builder().users(null).build(),
                DescribeUserScramCredentialsResponse.class)
            .orElse(null);
    if (response == null || response.errorCode() != ErrorCode.NONE.code()) {
      notes.add(
          "The source does not list its SCRAM users. Create them here with 'millrace user add'");
      return;
    }
    response.results().stream()
        .map(each -> each.user())
        .filter(user -> image.passwords().of(user).isEmpty())
        .sorted()
        .forEach(
            user ->
                notes.add(
                    "User '%s' is missing here, because passwords cannot be read. Run 'millrace user add' before its clients move"
                        .formatted(user)));
  }
}
