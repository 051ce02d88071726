package io.millrace.checker;

import io.millrace.checker.Anomaly.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Rule: a member of a group gets a key only after the previous owner has given it up. An ownership
/// with an unknown outcome excludes no later one, because only the broker knows when it ended.
final class Owners implements Pass {
  private record Place(String group, int key) {}

  private record Owner(String member, Operation operation) {}

  @Override
  public List<Anomaly> find(Views views) {
    List<Anomaly> found = new ArrayList<>();
    Map<Place, List<Owner>> owners = new HashMap<>();
    for (Operation operation : views.operations()) {
      if (!(operation.action() instanceof Action.Own own)) {
        continue;
      }
      List<Owner> current =
          owners.computeIfAbsent(new Place(own.group(), own.key()), _ -> new ArrayList<>());
      current.removeIf(owner -> owner.operation.endIndex() < operation.invocation().index());
      for (Owner owner : current) {
        if (!owner.member.equals(own.member())) {
          List<Event> events = new ArrayList<>(owner.operation.events());
          events.add(1, operation.invocation());
          found.add(
              new Anomaly(
                  Kind.TWO_OWNERS,
                  own.key(),
                  List.of(),
                  events,
                  "member %s got the key while member %s owned it"
                      .formatted(own.member(), owner.member)));
        }
      }
      if (operation.isOk()) {
        current.add(new Owner(own.member(), operation));
      }
    }
    return found;
  }
}
