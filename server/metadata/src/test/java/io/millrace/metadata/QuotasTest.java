package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class QuotasTest {
  private static final String KEY = "producer_byte_rate";

  /// User names also come from certificates, and clients choose their ids, so a name may contain
  /// any character.
  @Test
  void noTwoOwnersAreTakenForOne() {
    List<Optional<String>> parts = new ArrayList<>(List.of(Optional.empty()));
    for (String name :
        List.of("", "a", "b", "b], clientId=Optional[c", "a], clientId=Optional[b", "c")) {
      parts.add(Optional.of(name));
    }
    Set<QuotaEntity> each = new LinkedHashSet<>();
    for (Optional<String> user : parts) {
      for (Optional<String> clientId : parts) {
        each.add(new QuotaEntity(user, clientId, Optional.empty()));
      }
      each.add(new QuotaEntity(Optional.empty(), Optional.empty(), user));
    }
    List<QuotaEntity> owners = List.copyOf(each);
    Quotas quotas = Quotas.NONE;
    for (int i = 0; i < owners.size(); i++) {
      quotas = quotas.apply(owners.get(i).toRecord(KEY, Optional.of((double) i)));
    }
    for (int i = 0; i < owners.size(); i++) {
      assertThat(quotas.of(owners.get(i)))
          .as("%s", owners.get(i))
          .isEqualTo(Map.of(KEY, (double) i));
    }
  }
}
