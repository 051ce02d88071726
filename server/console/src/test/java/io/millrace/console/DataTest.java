package io.millrace.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.formats.ClusterRegistry;
import io.millrace.http.Authenticator;
import io.millrace.http.Target;
import io.millrace.rest.UserClients;
import io.millrace.test.TestBroker;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/// The console's requests for data, as a user makes them.
@Timeout(300)
final class DataTest {
  private static final Authenticator.Identity ANYONE =
      new Authenticator.Identity() {
        @Override
        public Optional<String> user() {
          return Optional.empty();
        }

        @Override
        public Set<String> groups() {
          return Set.of();
        }

        @Override
        public boolean isValid() {
          return true;
        }

        @Override
        public Authenticator.Tunnel tunnel(String address) {
          throw new UnsupportedOperationException();
        }
      };

  @AutoClose private final TestBroker broker = TestBroker.start();

  private final UserClients clients =
      new UserClients((_, _, _) -> broker.client(), ClusterRegistry::of);

  /// @param call a method, a space, and what follows `api/`
  @CanIgnoreReturnValue
  private String call(String call, String body) throws IOException, InterruptedException {
    Target target = Target.parse("/" + call.split(" ", 2)[1]);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (UserClients.Lease lease = clients.lease(ANYONE, "here")) {
      if (call.startsWith("GET")) {
        Data.read(target.head(), lease, Parameters.of(target), new Lines(out));
      } else {
        Data.change(
            target.head(), lease, Parameters.of(target), body.replace('\'', '"'), new Lines(out));
      }
    }
    return out.toString(UTF_8).replace('"', '\'');
  }

  @Test
  @ResourceLock(Resources.TIME_ZONE)
  void everyTimeWithoutAZoneIsUtc() throws Exception {
    TimeZone before = TimeZone.getDefault();
    TimeZone.setDefault(TimeZone.getTimeZone("America/New_York"));
    try {
      String day = LocalDate.now(ZoneOffset.UTC).minusDays(1) + "T";
      call("POST create-topic?topic=t", "");
      call("POST create-topic?topic=copy", "");
      for (int hour = 10; hour < 20; hour++) {
        call("POST send?topic=t", "{'value':'v','time':'" + day + hour + ":00'}");
      }
      String time = day + "11:30";
      assertThat(call("POST page?topic=t&before=" + time, ""))
          .contains("'total':2,", "'timeMs':" + Instant.parse(day + "10:00:00Z").toEpochMilli());
      assertThat(call("GET records?topic=t&from=" + time, "")).contains("'seen':8,");
      assertThat(call("POST copy?topic=t&to=copy&from=" + time, "")).contains("'records':8");
      call("POST seek?group=g&topic=t&to=" + time, "");
      assertThat(broker.client().admin().groups().offsets("g")).containsValue(2L);
      assertThat(call("POST trim?topic=t&before=" + time, "")).contains("'records':2}");
    } finally {
      TimeZone.setDefault(before);
    }
  }

  @Test
  void aKeyIsFoundAsItIsShown() throws Exception {
    call("POST create-topic?topic=t", "");
    call(
        "POST add-schema?subject=t-key",
        "{'schema':'[\\'string\\',{\\'type\\':\\'array\\',\\'items\\':\\'int\\'}]'}");
    call("POST add-schema?subject=text", "{'schema':'\\'string\\''}");
    call("POST send?topic=t", "{'key':{'array':[1,2]},'keySchema':1,'value':0}");
    call("POST send?topic=t", "{'key':'ann','keySchema':2,'value':1}");
    call("POST send?topic=t", "{'key':'bob','value':2}");
    Map<String, Integer> offsets =
        Map.of("{\"array\": [1, 2]}", 0, "ann", 1, "\"ann\"", 1, "bob", 2);
    for (Map.Entry<String, Integer> each : new TreeMap<>(offsets).entrySet()) {
      assertThat(call("GET newest?topic=t&key=" + URLEncoder.encode(each.getKey(), UTF_8), ""))
          .contains("'offset':" + each.getValue());
    }
  }

  @Test
  void noFileHasAnAddressFromTheRoot() throws Exception {
    try (Stream<Path> files = Files.list(Path.of("src/main/resources/io/millrace/console"))) {
      for (Path file : files.toList()) {
        assertThat(Files.readString(file))
            .as("%s", file)
            .doesNotContainPattern("(href=|src=|from |url\\(|fetch\\(|'href', )['\"`]?/");
      }
    }
  }
}
