package io.millrace.registry.node;

import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.Permissions;
import io.millrace.listeners.access.ResourceType;
import io.millrace.registry.RegistryError;
import io.millrace.registry.SubjectAccess;
import io.millrace.registry.state.Subject;

/// Authorizes the calls of the registry with the ACLs of topics, so that Kafka's tools manage them.
/// The subjects `orders-key` and `orders-value` follow the topic `orders`, in any context. Any
/// other subject follows a topic of its own name, which need not exist.
record TopicAclAccess(Permissions rights) implements SubjectAccess {
  @Override
  public boolean allows(Action action, Subject subject) {
    return subject.isContext()
        ? action == Action.READ || rights.allowsOnCluster(Operation.ALTER_CONFIGS)
        : rights.allows(operation(action), ResourceType.TOPIC, topic(subject));
  }

  @Override
  public void require(Action action, Subject subject) {
    if (subject.isContext()
        && action != Action.READ
        && !rights.authorizeOnCluster(Operation.ALTER_CONFIGS)) {
      throw RegistryError.FORBIDDEN.because(
          rights.principal() + " needs ALTER_CONFIGS on the cluster for this.");
    } else if (!subject.isContext()
        && !rights.authorize(operation(action), ResourceType.TOPIC, topic(subject))) {
      throw RegistryError.FORBIDDEN.because(
          "%s needs %s on the topic '%s' for subject '%s'."
              .formatted(rights.principal(), operation(action), topic(subject), subject));
    }
  }

  private static Operation operation(Action action) {
    return switch (action) {
      case READ -> Operation.DESCRIBE;
      case REGISTER -> Operation.WRITE;
      case DELETE -> Operation.DELETE;
      case CONFIGURE -> Operation.ALTER_CONFIGS;
    };
  }

  private static String topic(Subject subject) {
    String name = subject.name();
    boolean hasSuffix = name.endsWith("-key") || name.endsWith("-value");
    return hasSuffix ? name.substring(0, name.lastIndexOf('-')) : name;
  }
}
