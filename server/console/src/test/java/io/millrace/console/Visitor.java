package io.millrace.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.formats.ClusterRegistry;
import io.millrace.http.Authenticator;
import io.millrace.http.Target;
import io.millrace.rest.UserClients;
import io.millrace.test.TestBroker;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/// Makes the console's requests for data. Apostrophes stand for quotes, in requests and responses.
final class Visitor {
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

  private final UserClients clients;

  Visitor(TestBroker broker) {
    clients = new UserClients((_, _, _) -> broker.client(), ClusterRegistry::of);
  }

  String export(String query) throws IOException, InterruptedException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Parameters given = Parameters.of(Target.parse("/export?" + query));
    try (UserClients.Lease lease = clients.lease(ANYONE, "here")) {
      Export.write(new RecordSearch(lease, given), given.text("format").equals("csv"), out);
    }
    return out.toString(UTF_8).replace('"', '\'');
  }

  /// @param call a method, a space, and what follows `api/`
  @CanIgnoreReturnValue
  String call(String call, String body) throws IOException, InterruptedException {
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
}
