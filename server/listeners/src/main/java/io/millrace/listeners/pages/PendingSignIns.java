package io.millrace.listeners.pages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.host.Host;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.security.sasl.LoginException;
import io.millrace.security.sasl.Scram;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The sign-ins that wait for the provider. Anybody can begin one, so they take no memory: the
/// `state` is signed, and the nonce and the PKCE verifier are derived from it.
final class PendingSignIns {
  private static final Duration LIFETIME = Duration.ofMinutes(15);
  private static final int MAX_FINISHED = 100_000;
  private static final Pattern STATE =
      Pattern.compile("((\\d+)\\.([\\w-]+)\\.(\\d{1,18})\\.\\w+)\\.([\\w-]+)");

  private final Host host;
  private final String node;
  private final byte[] key;

  /// The states that have led to a session, with their expiry.
  private final Map<String, Long> finished = new ConcurrentHashMap<>();

  PendingSignIns(Host host, int node) {
    this.host = host;
    this.node = Integer.toString(node);
    ByteBuffer random = ByteBuffer.allocate(32);
    while (random.hasRemaining()) {
      random.putLong(host.entropy().nextLong());
    }
    this.key = random.array();
  }

  String begin(String browser) {
    String text =
        String.join(
            ".",
            node,
            process(),
            Long.toString(host.clock().wallMs() + LIFETIME.toMillis()),
            Long.toHexString(host.entropy().nextLong()));
    return text + "." + sign("state " + text + " " + browser);
  }

  String nonce(String state) {
    return sign("nonce " + state);
  }

  String verifier(String state) {
    return sign("verifier " + state);
  }

  String challenge(String state) {
    return text(Scram.SHA_256.hash(verifier(state).getBytes(UTF_8)));
  }

  /// Throws unless this browser has begun the sign-in here, and has not finished it.
  void check(String state, String browser) throws LoginException {
    Matcher parts = STATE.matcher(state);
    if (!parts.matches()) {
      throw new LoginException("the answer has no valid state");
    } else if (!parts.group(2).equals(node)) {
      throw new LoginException(
          "it began at node %s, but its answer has reached node %s. The load balancer must keep a browser at one node"
              .formatted(parts.group(2), node));
    } else if (!parts.group(3).equals(process())
        || host.clock().wallMs() > Long.parseLong(parts.group(4))) {
      throw new LoginException(
          "it took more than %d minutes, or the node has restarted"
              .formatted(LIFETIME.toMinutes()));
    } else if (browser.isEmpty()) {
      throw new LoginException(
          "the browser has not sent its cookie back. Allow cookies, and check "
              + BrokerKeys.CONSOLE_URL);
    } else if (!MessageDigest.isEqual(
        parts.group(5).getBytes(UTF_8),
        sign("state " + parts.group(1) + " " + browser).getBytes(UTF_8))) {
      throw new LoginException("the state of the answer is not this browser's");
    } else if (finished.containsKey(state)) {
      throw usedBefore();
    }
  }

  void finish(String state) throws LoginException {
    long nowMs = host.clock().wallMs();
    finished.values().removeIf(endMs -> endMs < nowMs);
    if (finished.size() >= MAX_FINISHED) {
      throw new LoginException(
          "this node has had %d sign-ins in %d minutes. Try again later"
              .formatted(MAX_FINISHED, LIFETIME.toMinutes()));
    } else if (finished.put(state, nowMs + LIFETIME.toMillis()) != null) {
      throw usedBefore();
    }
  }

  private static LoginException usedBefore() {
    return new LoginException("this answer of the provider was used before");
  }

  private String process() {
    return sign("process").substring(0, 8);
  }

  private String sign(String message) {
    return text(Scram.SHA_256.hmac(key, message.getBytes(UTF_8)));
  }

  private static String text(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
