package io.millrace.interop.security;

import io.millrace.connection.ConnectionPool;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.security.kerberos.KerberosLogin;
import io.millrace.security.sasl.ClientExchange;
import io.millrace.security.sasl.Credentials;
import io.millrace.security.sasl.LoginException;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/// Does what ordinary clients avoid. It runs in a JVM of its own, because the JDK reads `krb5.conf`
/// once. Arguments: a node's address, and the keytab of `ann`.
final class KerberosProbe {
  private KerberosProbe() {}

  static void main(String[] arguments) throws Exception {
    Net.Endpoint node = Net.Endpoint.parse(arguments[0]);
    Host host = JdkHost.brief((_, e) -> e.printStackTrace());
    KerberosLogin login =
        new KerberosLogin(
            "kafka", Map.of("useKeyTab", "true", "keyTab", arguments[1], "principal", "ann"));
    ClientExchange begun = login.begin(host, node.host(), "");
    Credentials replayed =
        new Credentials() {
          @Override
          public String mechanism() {
            return "GSSAPI";
          }

          @Override
          public ClientExchange begin(String nonce) {
            return begun;
          }
        };
    // A day later the ticket is due, so each authentication renews it.
    Clock later =
        (Clock)
            Proxy.newProxyInstance(
                Clock.class.getClassLoader(),
                new Class<?>[] {Clock.class},
                (_, method, values) ->
                    method.getName().equals("wallMs")
                        ? host.clock().wallMs() + Duration.ofDays(1).toMillis()
                        : method.invoke(host.clock(), values));
    System.out.println("renewed: " + connect(host.with(later), node, login));
    System.out.println("begun before: " + connect(host, node, replayed));
    System.out.println("replayed: " + connect(host, node, replayed));
  }

  private static String connect(Host host, Net.Endpoint node, Credentials credentials) {
    try (ConnectionPool pool =
        new ConnectionPool(host, "probe", 1 << 20, Optional.of(credentials))) {
      pool.connect(node, Deadline.NEVER).close();
      return "accepted";
    } catch (IOException e) {
      return e instanceof LoginException ? "refused " + e : "closed";
    }
  }
}
