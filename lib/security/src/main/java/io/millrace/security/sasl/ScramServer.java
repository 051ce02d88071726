package io.millrace.security.sasl;

import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// The server side of SCRAM. For an unknown user it runs the whole exchange and fails at the end,
/// so a client cannot find out which accounts exist.
public final class ScramServer implements ServerExchange {
  private final Scram scram;
  private final ScramAccount.Directory accounts;
  private final Function<String, ScramSalt> madeUp;
  private final String nonce;

  private String name = "";
  private String said = "";
  private String fullNonce = "";
  private Optional<ScramAccount> account = Optional.empty();
  private boolean isByToken;
  private String gs2Header = "";
  private Step step = Step.FIRST;

  private enum Step {
    FIRST,
    PROOF,
    DONE
  }

  /// @param accounts the accounts of users and delegation tokens
  /// @param secret seeds the fake salts of unknown users; always the same on all servers
  /// @param nonce random text of printable characters other than commas
  public ScramServer(Scram scram, ScramAccount.Directory accounts, byte[] secret, String nonce) {
    this(scram, accounts, name -> ScramSalt.fake(scram, secret, name, List.of()), nonce);
  }

  /// @param madeUp returns the fake salt for a name without an account
  public ScramServer(
      Scram scram,
      ScramAccount.Directory accounts,
      Function<String, ScramSalt> madeUp,
      String nonce) {
    this.scram = scram;
    this.accounts = accounts;
    this.madeUp = madeUp;
    this.nonce = nonce;
  }

  @Override
  public byte[] respond(byte[] message) throws LoginException {
    String text = ScramMessage.text(message);
    return switch (step) {
      case FIRST -> greet(text);
      case PROOF -> check(text);
      case DONE -> throw new LoginException("authentication is already complete");
    };
  }

  @Override
  public Optional<String> user() {
    return step == Step.DONE ? account.map(ScramAccount::user) : Optional.empty();
  }

  @Override
  public Optional<Long> expiryMs() {
    return account.flatMap(ScramAccount::expiryMs);
  }

  @Override
  public boolean usesDelegationToken() {
    return isByToken;
  }

  @Override
  public Optional<String> tokenId() {
    return isByToken ? Optional.of(name) : Optional.empty();
  }

  /// The message begins with a header about channel binding: `n,,` or `n,a=other name,`.
  private byte[] greet(String text) throws LoginException {
    int comma = text.indexOf(',');
    int second = text.indexOf(',', comma + 1);
    if (comma != 1 || second < 0 || text.charAt(0) == 'p') {
      throw new LoginException("an unsupported kind of SCRAM message");
    }
    gs2Header = text.substring(0, second + 1);
    String bare = text.substring(second + 1);
    Map<String, String> attributes = ScramMessage.attributes(bare);
    name = ScramMessage.unescape(ScramMessage.get(attributes, "n"));
    String other = text.substring(comma + 1, second);
    if (!other.isEmpty() && !ScramMessage.unescape(other).equals("a=" + name)) {
      throw new LoginException("user " + name + " asks to act as another user");
    }
    fullNonce = ScramMessage.get(attributes, "r") + nonce;
    isByToken = Boolean.parseBoolean(attributes.get("tokenauth"));
    account = accounts.find(name, isByToken);
    Optional<ScramCredential> credential = account.map(ScramAccount::credential);
    // Also computed for existing users, or the response time would reveal them.
    ScramSalt decoy = madeUp.apply(name);
    byte[] salt = credential.map(ScramCredential::salt).orElseGet(decoy::bytes);
    int iterations = credential.map(ScramCredential::iterations).orElse(decoy.iterations());
    String answer =
        "r=%s,s=%s,i=%d".formatted(fullNonce, Base64.getEncoder().encodeToString(salt), iterations);
    said = bare + "," + answer;
    step = Step.PROOF;
    return ScramMessage.bytes(answer);
  }

  private byte[] check(String text) throws LoginException {
    step = Step.FIRST; // only one proof attempt is allowed
    int proofAt = text.lastIndexOf(",p=");
    if (proofAt < 0) {
      throw new LoginException("a SCRAM message without a proof");
    }
    String withoutProof = text.substring(0, proofAt);
    Map<String, String> attributes = ScramMessage.attributes(withoutProof);
    byte[] proof = ScramClient.decode(text.substring(proofAt + 3));
    // librdkafka before 2.6.1 prepends the client nonce a second time.
    boolean isSameLogin =
        ScramMessage.get(attributes, "r").endsWith(fullNonce)
            && ScramMessage.text(ScramClient.decode(ScramMessage.get(attributes, "c")))
                .equals(gs2Header);
    if (!isSameLogin) {
      throw new LoginException("a proof for another authentication exchange");
    }
    if (account.isEmpty()) {
      throw new LoginException("there is no user " + name + " for " + scram.mechanism());
    }
    String all = said + "," + withoutProof;
    ScramCredential credential = account.get().credential();
    byte[] storedKey = credential.storedKey();
    byte[] signature = scram.hmac(storedKey, all);
    boolean isRight =
        proof.length == signature.length
            && MessageDigest.isEqual(scram.hash(Scram.xor(proof, signature)), storedKey);
    if (!isRight) {
      throw new LoginException("wrong password for user " + name);
    }
    step = Step.DONE;
    byte[] proven = scram.hmac(credential.serverKey(), all);
    return ScramMessage.bytes("v=" + Base64.getEncoder().encodeToString(proven));
  }
}
