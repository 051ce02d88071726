package io.millrace.broker.api.access;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.host.Host;
import io.millrace.listeners.access.Authorizer;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.Permissions;
import io.millrace.listeners.access.ResourceType;
import io.millrace.listeners.login.Principal;
import io.millrace.listeners.login.TokenSecrets;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.controller.access.WriteDelegationToken;
import io.millrace.metadata.identity.Memberships;
import io.millrace.metadata.record.DelegationTokenRecord;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ClaimedGroup;
import io.millrace.protocol.message.CreateDelegationTokenRequest;
import io.millrace.protocol.message.CreateDelegationTokenRequest.CreatableRenewers;
import io.millrace.protocol.message.CreateDelegationTokenResponse;
import io.millrace.protocol.message.DescribeDelegationTokenRequest;
import io.millrace.protocol.message.DescribeDelegationTokenRequest.DescribeDelegationTokenOwner;
import io.millrace.protocol.message.DescribeDelegationTokenResponse;
import io.millrace.protocol.message.DescribeDelegationTokenResponse.DescribedDelegationToken;
import io.millrace.protocol.message.DescribeDelegationTokenResponse.DescribedDelegationTokenRenewer;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ExpireDelegationTokenRequest;
import io.millrace.protocol.message.ExpireDelegationTokenResponse;
import io.millrace.protocol.message.RenewDelegationTokenRequest;
import io.millrace.protocol.message.RenewDelegationTokenResponse;
import io.millrace.protocol.message.WriteDelegationTokenRequest;
import io.millrace.protocol.message.WriteDelegationTokenResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Handles the delegation token APIs (KIP-48, KIP-373). A token lets a program act on behalf of a
/// user for a limited time. A broker authorizes the request, and the controller stores the token.
public final class TokenHandlers {
  private static final String USER = "User";
  private static final short WRITE_VERSION = 0;

  private final Host host;
  private final ClusterMetadata metadata;
  private final Optional<TokenSecrets> secrets;
  private final Optional<Authorizer> authorizer;
  private final ApiHandler<WriteDelegationTokenRequest> writer;
  private final long lifetimeMs;
  private final long longestMs;

  /// @param writer asks the controller to store a token
  public TokenHandlers(
      Host host,
      ClusterMetadata metadata,
      Config settings,
      Optional<Authorizer> authorizer,
      ApiHandler<WriteDelegationTokenRequest> writer) {
    this.host = host;
    this.metadata = metadata;
    this.secrets = TokenSecrets.of(settings.find(BrokerKeys.DELEGATION_TOKEN_SECRET_KEY));
    this.authorizer = authorizer;
    this.writer = writer;
    this.lifetimeMs = settings.get(BrokerKeys.DELEGATION_TOKEN_EXPIRY_TIME_MS);
    this.longestMs = settings.get(BrokerKeys.DELEGATION_TOKEN_MAX_LIFETIME_MS);
  }

  public List<ApiHandler<?>> all() {
    return List.of(
        new TokenHandler<>(ApiKey.CREATE_DELEGATION_TOKEN, this::create, TokenHandlers::notCreated),
        new TokenHandler<>(ApiKey.RENEW_DELEGATION_TOKEN, this::renew, error -> renewed(error, -1)),
        new TokenHandler<>(
            ApiKey.EXPIRE_DELEGATION_TOKEN, this::expire, error -> expired(error, -1)),
        new TokenHandler<>(
            ApiKey.DESCRIBE_DELEGATION_TOKEN,
            this::describe,
            error -> DescribeDelegationTokenResponse.builder().errorCode(error.code()).build()));
  }

  @FunctionalInterface
  private interface Work<Q> {
    Reply handle(Q request, RequestContext context, TokenSecrets keys)
        throws IOException, InterruptedException;
  }

  @FunctionalInterface
  private interface Refusal {
    ApiMessage of(ErrorCode error);
  }

  /// Rejects callers that have not authenticated, or that authenticated with a token.
  private final class TokenHandler<Q extends ApiMessage> implements ApiHandler<Q> {
    private final ApiKey api;
    private final Work<Q> work;
    private final Refusal refusal;

    TokenHandler(ApiKey api, Work<Q> work, Refusal refusal) {
      this.api = api;
      this.work = work;
      this.refusal = refusal;
    }

    @Override
    public ApiKey api() {
      return api;
    }

    @Override
    public Reply handle(Q request, RequestContext context)
        throws IOException, InterruptedException {
      if (context.caller().principal().equals(Principal.ANONYMOUS)
          || context.caller().authentication().isByToken()) {
        return new Reply.Now(refusal.of(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED));
      }
      return secrets.isEmpty()
          ? new Reply.Now(refusal.of(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED))
          : work.handle(request, context, secrets.get());
    }
  }

  private Reply write(
      DelegationTokenRecord token,
      WriteDelegationToken.Change change,
      RequestContext context,
      BiFunction<ErrorCode, DelegationTokenRecord, ApiMessage> response)
      throws IOException, InterruptedException {
    WriteDelegationTokenRequest request =
        WriteDelegationTokenRequest.builder()
            .tokenId(token.tokenId())
            .change(change.id())
            .owner(token.owner())
            .requester(token.requester())
            .renewers(token.renewers())
            .groups(token.groups().stream().map(ClaimedGroup::name).toList())
            .issueTimestampMs(token.issueTimestamp())
            .maxTimestampMs(token.maxTimestamp())
            .expiryTimestampMs(token.expirationTimestamp())
            .build();
    return writer
        .handle(request, new RequestContext(WRITE_VERSION, context.clientId(), context.caller()))
        .map(
            written ->
                response.apply(
                    ErrorCode.forCode(((WriteDelegationTokenResponse) written).errorCode()),
                    token));
  }

  private Optional<Permissions> rights(RequestContext context) {
    return authorizer.map(rules -> rules.of(context.caller()));
  }

  private Reply create(
      CreateDelegationTokenRequest request, RequestContext context, TokenSecrets keys)
      throws IOException, InterruptedException {
    String requester = context.caller().principal().toString();
    String owner = owner(request, requester);
    boolean hasOtherTypes =
        !owner.startsWith(USER + ":")
            || request.renewers().stream()
                .anyMatch(renewer -> !renewer.principalType().equals(USER));
    if (hasOtherTypes) {
      return new Reply.Now(notCreated(ErrorCode.INVALID_PRINCIPAL_TYPE));
    } else if (!owner.equals(requester)
        && !rights(context)
            .map(rights -> rights.authorize(Operation.CREATE_TOKENS, ResourceType.USER, owner))
            .orElse(true)) {
      return new Reply.Now(notCreated(ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED));
    }
    // Without its owner's groups, a token would be a way around their deny ACLs.
    Set<String> groups = owner.equals(requester) ? context.caller().principal().groups() : Set.of();
    if (!groups.isEmpty()
        && metadata.committed().nodes().firstWithout(Memberships.FEATURE, -1).isPresent()) {
      return new Reply.Now(notCreated(ErrorCode.UNSUPPORTED_VERSION));
    }
    long now = host.clock().wallMs();
    long most =
        request.maxLifetimeMs() <= 0 ? longestMs : Math.min(longestMs, request.maxLifetimeMs());
    DelegationTokenRecord token =
        DelegationTokenRecord.builder()
            .tokenId(new Uuid(host.entropy().nextLong(), host.entropy().nextLong()).toString())
            .owner(owner)
            .requester(requester)
            .renewers(request.renewers().stream().map(TokenHandlers::name).toList())
            .groups(WriteTokenHandler.claimed(groups))
            .issueTimestamp(now)
            .maxTimestamp(later(now, most))
            .expirationTimestamp(later(now, Math.min(most, lifetimeMs)))
            .build();
    return write(
        token,
        WriteDelegationToken.Change.CREATE,
        context,
        (error, written) ->
            error == ErrorCode.NONE
                ? created(written, keys, context.version())
                : notCreated(error));
  }

  /// A period of `Long.MAX_VALUE` means forever, not a time in the past.
  private static long later(long nowMs, long periodMs) {
    return nowMs + Math.min(periodMs, Long.MAX_VALUE - nowMs);
  }

  private static String owner(CreateDelegationTokenRequest request, String requester) {
    @Nullable String name = request.ownerPrincipalName();
    return name == null || name.isEmpty() ? requester : request.ownerPrincipalType() + ":" + name;
  }

  private static String name(CreatableRenewers renewer) {
    return renewer.principalType() + ":" + renewer.principalName();
  }

  private static ApiMessage notCreated(ErrorCode error) {
    return CreateDelegationTokenResponse.builder().errorCode(error.code()).build();
  }

  private static ApiMessage created(DelegationTokenRecord token, TokenSecrets keys, short version) {
    CreateDelegationTokenResponse.Builder response =
        CreateDelegationTokenResponse.builder()
            .principalType(USER)
            .principalName(Principal.nameOf(token.owner()))
            .issueTimestampMs(token.issueTimestamp())
            .expiryTimestampMs(token.expirationTimestamp())
            .maxTimestampMs(token.maxTimestamp())
            .tokenId(token.tokenId())
            .hmac(ByteBuffer.wrap(keys.of(token.tokenId())));
    if (version >= 3) {
      response
          .tokenRequesterPrincipalType(USER)
          .tokenRequesterPrincipalName(Principal.nameOf(token.requester()));
    }
    return response.build();
  }

  /// The token with this secret, or the reason why the sender may not change it.
  private record Found(@Nullable DelegationTokenRecord token, ErrorCode error) {}

  private Found find(ByteBuffer hmac, RequestContext context, TokenSecrets keys) {
    byte[] secret = new byte[hmac.remaining()];
    hmac.duplicate().get(secret);
    DelegationTokenRecord token = keys.find(metadata.committed(), secret).orElse(null);
    if (token == null) {
      return new Found(null, ErrorCode.DELEGATION_TOKEN_NOT_FOUND);
    } else if (!mayChange(token, context.caller().principal().toString())) {
      return new Found(null, ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
    }
    return token.expirationTimestamp() < host.clock().wallMs()
        ? new Found(null, ErrorCode.DELEGATION_TOKEN_EXPIRED)
        : new Found(token, ErrorCode.NONE);
  }

  private static boolean mayChange(DelegationTokenRecord token, String user) {
    return token.owner().equals(user) || token.renewers().contains(user);
  }

  private static boolean isOf(DelegationTokenRecord token, String user) {
    return mayChange(token, user) || token.requester().equals(user);
  }

  private DelegationTokenRecord until(DelegationTokenRecord token, long periodMs) {
    long end = later(host.clock().wallMs(), periodMs);
    return token.toBuilder().expirationTimestamp(Math.min(token.maxTimestamp(), end)).build();
  }

  private Reply renew(
      RenewDelegationTokenRequest request, RequestContext context, TokenSecrets keys)
      throws IOException, InterruptedException {
    Found found = find(request.hmac(), context, keys);
    if (found.token == null) {
      return new Reply.Now(renewed(found.error, -1));
    }
    long periodMs =
        request.renewPeriodMs() <= 0 ? lifetimeMs : Math.min(lifetimeMs, request.renewPeriodMs());
    return write(
        until(found.token, periodMs),
        WriteDelegationToken.Change.RENEW,
        context,
        (error, written) -> renewed(error, written.expirationTimestamp()));
  }

  private static ApiMessage renewed(ErrorCode error, long expiryMs) {
    return RenewDelegationTokenResponse.builder()
        .errorCode(error.code())
        .expiryTimestampMs(error == ErrorCode.NONE ? expiryMs : -1)
        .build();
  }

  /// A negative time removes the token at once.
  private Reply expire(
      ExpireDelegationTokenRequest request, RequestContext context, TokenSecrets keys)
      throws IOException, InterruptedException {
    Found found = find(request.hmac(), context, keys);
    if (found.token == null) {
      return new Reply.Now(expired(found.error, -1));
    }
    return write(
        until(found.token, Math.max(0, request.expiryTimePeriodMs())),
        request.expiryTimePeriodMs() < 0
            ? WriteDelegationToken.Change.REMOVE
            : WriteDelegationToken.Change.RENEW,
        context,
        (error, written) -> expired(error, written.expirationTimestamp()));
  }

  private static ApiMessage expired(ErrorCode error, long expiryMs) {
    return ExpireDelegationTokenResponse.builder()
        .errorCode(error.code())
        .expiryTimestampMs(error == ErrorCode.NONE ? expiryMs : -1)
        .build();
  }

  private Reply describe(
      DescribeDelegationTokenRequest request, RequestContext context, TokenSecrets keys) {
    long now = host.clock().wallMs();
    List<DescribedDelegationToken> tokens =
        metadata.committed().tokens().byId().values().stream()
            .filter(token -> token.expirationTimestamp() >= now)
            .filter(token -> isAskedFor(token, request.owners()) && isShown(token, context))
            .map(token -> described(token, keys, context.version()))
            .toList();
    return new Reply.Now(DescribeDelegationTokenResponse.builder().tokens(tokens).build());
  }

  private static boolean isAskedFor(
      DelegationTokenRecord token, @Nullable List<DescribeDelegationTokenOwner> owners) {
    return owners == null
        || owners.stream()
            .anyMatch(owner -> isOf(token, owner.principalType() + ":" + owner.principalName()));
  }

  private boolean isShown(DelegationTokenRecord token, RequestContext context) {
    return isOf(token, context.caller().principal().toString())
        || rights(context)
            .map(
                rights ->
                    rights.allows(
                            Operation.DESCRIBE, ResourceType.DELEGATION_TOKEN, token.tokenId())
                        || rights.allows(
                            Operation.DESCRIBE_TOKENS, ResourceType.USER, token.owner()))
            .orElse(true);
  }

  private static DescribedDelegationToken described(
      DelegationTokenRecord token, TokenSecrets keys, short version) {
    DescribedDelegationToken.Builder described =
        DescribedDelegationToken.builder()
            .principalType(USER)
            .principalName(Principal.nameOf(token.owner()))
            .issueTimestamp(token.issueTimestamp())
            .expiryTimestamp(token.expirationTimestamp())
            .maxTimestamp(token.maxTimestamp())
            .tokenId(token.tokenId())
            .hmac(ByteBuffer.wrap(keys.of(token.tokenId())))
            .renewers(
                token.renewers().stream()
                    .map(
                        renewer ->
                            DescribedDelegationTokenRenewer.builder()
                                .principalType(USER)
                                .principalName(Principal.nameOf(renewer))
                                .build())
                    .toList());
    if (version >= 3) {
      described
          .tokenRequesterPrincipalType(USER)
          .tokenRequesterPrincipalName(Principal.nameOf(token.requester()));
    }
    return described.build();
  }
}
