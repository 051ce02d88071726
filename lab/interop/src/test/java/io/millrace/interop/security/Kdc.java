package io.millrace.interop.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.interop.KafkaClients;
import io.millrace.interop.Shell;
import io.millrace.nodes.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;

/// MIT's KDC for the realm `TEST`, on loopback and without DNS.
final class Kdc implements AutoCloseable {
  private final Shell shell;
  private final String exports;
  private final Process process;

  Kdc(Path folder) throws Exception {
    int port = FreePorts.next();
    Files.writeString(
        folder.resolve("krb5.conf"),
        """
    [libdefaults]
      default_realm = TEST
      dns_lookup_kdc = false
      dns_lookup_realm = false
      dns_canonicalize_hostname = false
      qualify_shortname = ""
      rdns = false
      udp_preference_limit = 1
    [kdcdefaults]
      kdc_listen = ADDRESS
      kdc_tcp_listen = ADDRESS
    [realms]
      TEST = {
        kdc = ADDRESS
        database_name = FOLDER/principals
        key_stash_file = FOLDER/stash
      }
    [logging]
      default = FILE:FOLDER/kdc.log
    """
            .replace("ADDRESS", "127.0.0.1:" + port)
            .replace("FOLDER", folder.toString()));
    shell = new Shell(folder, "");
    exports =
        "export KRB5_CONFIG=$PWD/krb5.conf KRB5_KDC_PROFILE=$PWD/krb5.conf KRB5CCNAME=FILE:$PWD/cache MILLRACE_JAVA_OPTS=-Djava.security.krb5.conf=$PWD/krb5.conf; ";
    var _ = run("kdb5_util create -s -P master").good();
    process =
        new ProcessBuilder("bash", "-c", exports + "exec krb5kdc -n")
            .directory(folder.toFile())
            .start();
    Path log = folder.resolve("kdc.log");
    KafkaClients.await(
        () -> Files.exists(log) && Files.readString(log).contains("commencing operation"));
  }

  /// Runs a line of a shell that knows the realm.
  Shell.Result run(String line) throws Exception {
    return shell.run(exports + line);
  }

  /// Gives a principal a new key, and adds that to a keytab.
  void addKey(String principal, String keytab) throws Exception {
    assertThat(
            run("kadmin.local addprinc -randkey %s; kadmin.local ktadd -k %s %s"
                    .formatted(principal, keytab, principal))
                .exitCode())
        .isZero();
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
