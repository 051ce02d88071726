package io.millrace.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.http.Target;
import io.millrace.listeners.metrics.WebArea;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class AreasTest {
  /// The metrics know the first segments of these routes by a list of their own.
  @Test
  void everyRouteIsCountedAsRecordsOrQueues() {
    for (String route : RestApi.routes()) {
      Target target = Target.parse(route.substring(route.indexOf('/')));

      assertThat(WebArea.of(target.segments(), Map.of()))
          .as(route)
          .isIn(WebArea.RECORDS, WebArea.QUEUES);
    }
  }
}
