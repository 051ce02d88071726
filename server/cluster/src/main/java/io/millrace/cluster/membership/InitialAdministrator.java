package io.millrace.cluster.membership;

import io.millrace.host.Host;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.ResourceType;
import io.millrace.metadata.Acl;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.LeadershipListener;
import io.millrace.metadata.controller.access.AddAdministrator;
import io.millrace.metadata.record.UserScramCredentialRecord;
import io.millrace.security.sasl.Scram;
import io.millrace.security.sasl.ScramCredential;
import io.millrace.security.sasl.ScramSalt;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the user that `initial.administrator` names, when a node becomes the active controller
/// of a cluster without users.
public final class InitialAdministrator implements LeadershipListener {
  private static final Logger LOG = LoggerFactory.getLogger(InitialAdministrator.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final byte LITERAL = 3;
  private static final byte ALLOW = 3;

  private final Host host;
  private final ControllerRuntime controller;
  private final String name;
  private final String password;

  /// @param setting a name and a password with a colon between them
  public InitialAdministrator(Host host, ControllerRuntime controller, String setting) {
    this.host = host;
    this.controller = controller;
    int colon = setting.indexOf(':');
    this.name = setting.substring(0, colon);
    this.password = setting.substring(colon + 1);
  }

  @Override
  public void onLeading(int epoch) {
    host.tasks().start("initial administrator", this::add);
  }

  @Override
  public void onNotLeading() {}

  private void add() throws InterruptedException {
    if (!controller.image().passwords().byUser().isEmpty()) {
      return;
    }
    List<UserScramCredentialRecord> passwords = new ArrayList<>();
    for (Scram scram : Scram.values()) {
      passwords.add(record(scram, ScramSalt.random(host.entropy()::nextLong)));
    }
    try {
      if (controller.submit(
          new AddAdministrator(passwords, rules()), host.clock().deadlineIn(TIMEOUT))) {
        LOG.info("Created the first user, {}, who may do everything", name);
      }
    } catch (CommandFailedException e) {
      // The next leader does it.
      LOG.info("The first user was not created: {}", e.getMessage());
    }
  }

  private UserScramCredentialRecord record(Scram scram, byte[] salt) {
    ScramCredential credential =
        ScramCredential.of(
            scram,
            scram.saltedPassword(password, salt, Scram.MIN_ITERATIONS),
            salt,
            Scram.MIN_ITERATIONS);
    return UserScramCredentialRecord.builder()
        .name(name)
        .mechanism(scram.id())
        .salt(ByteBuffer.wrap(salt))
        .storedKey(ByteBuffer.wrap(credential.storedKey()))
        .serverKey(ByteBuffer.wrap(credential.serverKey()))
        .iterations(credential.iterations())
        .build();
  }

  private List<Acl> rules() {
    List<Acl> rules = new ArrayList<>();
    for (ResourceType type : ResourceType.values()) {
      if (type != ResourceType.UNKNOWN && type != ResourceType.ANY) {
        rules.add(
            new Acl(
                type.id(),
                type == ResourceType.CLUSTER ? ResourceType.CLUSTER_NAME : "*",
                LITERAL,
                "User:" + name,
                "*",
                Operation.ALL.id(),
                ALLOW));
      }
    }
    return rules;
  }
}
