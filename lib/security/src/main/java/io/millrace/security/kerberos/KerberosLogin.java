package io.millrace.security.kerberos;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.security.sasl.ClientExchange;
import io.millrace.security.sasl.FetchedCredentials;
import io.millrace.security.sasl.JaasFile;
import io.millrace.security.sasl.JaasLine;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;

/// A client's Kerberos ticket, from a keytab or a ticket cache. It logs in again when half of the
/// ticket's lifetime has passed. The old ticket is never destroyed, so there is no moment without
/// one.
public final class KerberosLogin implements FetchedCredentials {
  private static final System.Logger LOG = System.getLogger(KerberosLogin.class.getName());
  private static final String SERVICE = "sasl.kerberos.service.name";
  private static final long RETRY_MS = 60_000;

  private final String service;
  private final Map<String, Object> options;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private Subject subject = new Subject();

  @GuardedBy("lock")
  private long renewalMs;

  @GuardedBy("lock")
  private long expiryMs;

  /// Creates the login, without asking the KDC yet.
  ///
  /// @param service the first part of the nodes' principals
  /// @param options those of the JDK's `Krb5LoginModule`
  public KerberosLogin(String service, Map<String, ?> options) {
    this.service = service;
    this.options = new TreeMap<>(options);
    this.options.put("doNotPrompt", "true");
  }

  /// Reads the settings of Kafka's clients. Without a `line`, the section `KafkaClient` of the JAAS
  /// file applies, or else the ticket cache.
  ///
  /// @throws IllegalArgumentException with a message for the user
  public static KerberosLogin of(Map<String, String> settings, Optional<JaasLine> line) {
    Map<String, ?> options = line.isPresent() ? line.get().options() : fromFile();
    String service =
        settings.getOrDefault(SERVICE, Objects.toString(options.get("serviceName"), "")).strip();
    if (service.isEmpty()
        || line.filter(each -> !each.module().equals("Krb5LoginModule")).isPresent()) {
      throw new IllegalArgumentException(
          "sasl.mechanism: 'GSSAPI', the default, needs "
              + SERVICE
              + " and the Krb5LoginModule. For a password, it must be SCRAM-SHA-512, SCRAM-SHA-256 or PLAIN");
    }
    return new KerberosLogin(service, options);
  }

  private static Map<String, ?> fromFile() {
    if (System.getProperty(JaasFile.PROPERTY) == null) {
      return Map.of("useTicketCache", "true");
    }
    try {
      return Stream.ofNullable(
              Configuration.getConfiguration().getAppConfigurationEntry("KafkaClient"))
          .flatMap(Stream::of)
          .filter(each -> each.getLoginModuleName().equals(Gssapi.LOGIN_MODULE))
          .findFirst()
          .orElseThrow(
              () ->
                  new IllegalArgumentException(
                      "the JAAS file has no Krb5LoginModule in a section KafkaClient"))
          .getOptions();
    } catch (SecurityException e) {
      throw new IllegalArgumentException(
          "the JAAS file " + System.getProperty(JaasFile.PROPERTY) + " cannot be read", e);
    }
  }

  @Override
  public String mechanism() {
    return Gssapi.MECHANISM;
  }

  @Override
  public void prefetch(Host host) throws IOException {
    current(host.clock());
  }

  @Override
  public ClientExchange begin(Host host, String server, String nonce) throws IOException {
    return new GssapiClient(current(host.clock()), service, server);
  }

  @CanIgnoreReturnValue
  private Subject current(Clock clock) throws IOException {
    lock.lock();
    try {
      if (clock.wallMs() >= renewalMs) {
        logIn(clock);
      }
      return subject;
    } catch (IOException e) {
      if (clock.wallMs() >= expiryMs) {
        throw e;
      }
      LOG.log(
          System.Logger.Level.WARNING, "The last Kerberos ticket stays in use: " + e.getMessage());
      renewalMs = Math.min(expiryMs, clock.wallMs() + RETRY_MS);
      return subject;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void logIn(Clock clock) throws IOException {
    Configuration configuration =
        new Configuration() {
          @Override
          public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
            return new AppConfigurationEntry[] {
              new AppConfigurationEntry(
                  Gssapi.LOGIN_MODULE,
                  AppConfigurationEntry.LoginModuleControlFlag.REQUIRED,
                  options)
            };
          }
        };
    Subject fresh = new Subject();
    subject =
        Gssapi.call(
            fresh,
            "the Kerberos login of " + options.getOrDefault("principal", "this user"),
            () -> {
              new LoginContext("millrace", fresh, null, configuration).login();
              return fresh;
            });
    expiryMs =
        fresh.getPrivateCredentials(KerberosTicket.class).stream()
            .mapToLong(ticket -> ticket.getEndTime().toInstant().toEpochMilli())
            .min()
            .orElse(0);
    renewalMs = (clock.wallMs() + expiryMs) / 2;
  }

  /// Omits the options.
  @Override
  public String toString() {
    return "Kerberos for the service " + service;
  }
}
