package io.millrace.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.millrace.host.jdk.JdkHost;
import io.millrace.test.TestBroker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// The file of `--config`.
@Timeout(300)
final class ClientFileTest {
  private static final String OAUTH =
      "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\n";

  @TempDir Path home;
  private final List<String> notices = new ArrayList<>();

  private String file(byte[] content) throws IOException {
    return Files.write(Files.createTempFile(home, "", ""), content).toString();
  }

  private String file(String text) throws IOException {
    return file(text.getBytes(StandardCharsets.UTF_8));
  }

  private ClusterAccess access(Map<String, String> variables, String... arguments) {
    Map<String, String> environment = new TreeMap<>(variables);
    environment.put("HOME", home.toString());
    return CommandLine.populateCommand(new ClusterOptions(), arguments)
        .access(environment, notices::add);
  }

  private ClusterAccess access(String settings) throws IOException {
    return access(Map.of(), "--config", file(settings));
  }

  private String firstMessage(String settings) throws IOException {
    byte[] first =
        access(settings)
            .security()
            .credentials()
            .orElseThrow()
            .begin(JdkHost.brief((_, e) -> e.printStackTrace()), "server", "nonce")
            .first();
    return new String(first, StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void noEncodingTurnsTlsOff(String charset) throws IOException {
    for (String start : List.of("", "\ufeff", "\ufeff# joined\r\n\ufeff")) {
      String file = file((start + "security.protocol=SSL\r\n").getBytes(Charset.forName(charset)));
      assertThat(access(Map.of(), "--config", file).security().tls()).isPresent();
    }
  }

  @Test
  void whatCouldTurnTlsOffIsRefused() throws IOException {
    String wide = file("security.protocol=SSL".getBytes(Charset.forName("UTF-32LE")));
    assertThatThrownBy(() -> access(Map.of(), "--config", wide))
        .hasMessageContaining("save it as UTF-8");
    assertThatThrownBy(() -> access("\u200bsecurity.protocol=SSL"))
        .hasMessageContaining("not ASCII");
    for (String name :
        List.of("SECURITY.PROTOCOL", "security_protocol", "producer.security.protocol")) {
      assertThatThrownBy(() -> access(name + "=SSL"))
          .hasMessageContaining("add security.protocol=SSL");
    }
    assertThatThrownBy(() -> access(Map.of(), "-b", "SSL://a:1"))
        .hasMessageContaining("security.protocol=SSL");
    assertThat(access("security.protocol=SSL\nbootstrap.servers=SSL://a:1, SSL://b:2").bootstrap())
        .isEqualTo("a:1,b:2");
  }

  @Test
  void theFileNamesTheClusterUnlessSomethingElseDoes() throws IOException {
    String file = file("bootstrap.servers=file:1");
    assertThat(access(Map.of(), "--config", file).bootstrap()).isEqualTo("file:1");
    assertThat(access(Map.of("MILLRACE_CONFIG", file)).bootstrap()).isEqualTo("file:1");
    assertThat(access(Map.of(), "--command-config", file, "--bootstrap-server", "b:1").bootstrap())
        .isEqualTo("b:1");
    Profiles profiles = new Profiles(Map.of("HOME", home.toString()));
    profiles.add("p", new Profile("profile:1", file));
    profiles.use("p");
    assertThat(access(Map.of()).bootstrap()).isEqualTo("profile:1");
    assertThat(access(Map.of(), "--config", file).bootstrap()).isEqualTo("file:1");
    assertThat(access(Map.of(), "--config", file, "--profile", "p").bootstrap())
        .isEqualTo("profile:1");
    assertThat(notices).isEmpty();
    assertThat(access(Map.of("MILLRACE_BOOTSTRAP", "env:1"), "--config", file).bootstrap())
        .isEqualTo("env:1");
    assertThat(notices)
        .containsExactly("using env:1 of MILLRACE_BOOTSTRAP, not file:1 of --config");
  }

  @Test
  void variablesAreReplacedOrRefused() throws IOException {
    String providers =
        """
        config.providers=env,file
        config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
        config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
        group.id=${env:MILLRACE_NOT_SET}
        """;
    String value =
        "ssl.key.password=${env:PATH} ${file:" + file("\ufeffk=$1\r\n") + ":k} ${a} ${b:c}";
    assertThat(access(providers + value).settings())
        .containsEntry("ssl.key.password", System.getenv("PATH") + " $1 ${a} ${b:c}");
    assertThatThrownBy(() -> access(value)).hasMessageContaining("needs config.providers=env");
    assertThatThrownBy(() -> access(providers + "ssl.key.password=${env:MILLRACE_NOT_SET}"))
        .hasMessageContaining("not set");
  }

  @Test
  void tokensComeFromFiles() throws IOException {
    assertThat(
            firstMessage(
                OAUTH + "sasl.oauthbearer.token.endpoint.url=file:" + file("\ufeffa.b.c\r\n")))
        .isEqualTo("n,,\u0001auth=Bearer a.b.c\u0001\u0001");
    assertThat(
            firstMessage(
                "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-256\nsasl.jaas.config=M required username=\"id\" password=\"hmac\" tokenauth=\"true\";"))
        .isEqualTo("n,,n=id,r=nonce,tokenauth=true");
    assertThatThrownBy(() -> access(OAUTH)).hasMessageContaining("token.endpoint.url");
  }

  @Test
  void tokensComeFromAnIssuer() throws IOException {
    List<String> forms = new CopyOnWriteArrayList<>();
    HttpServer issuer =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    issuer.createContext(
        "/token",
        exchange -> {
          try (exchange) {
            forms.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            boolean isKnown =
                "Basic YTpi".equals(exchange.getRequestHeaders().getFirst("Authorization"));
            byte[] body =
                "{\"access_token\":\"t\",\"expires_in\":3600}".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(isKnown ? 200 : 401, body.length);
            exchange.getResponseBody().write(body);
          }
        });
    issuer.start();
    try {
      String start =
          OAUTH
              + "sasl.oauthbearer.token.endpoint.url=http://127.0.0.1:"
              + issuer.getAddress().getPort()
              + "/token\n";
      assertThat(
              firstMessage(
                  start
                      + "sasl.jaas.config=M required clientId=\"a\" clientSecret=\"b\" scope=\"x y\" extension_pool=\"7\";"))
          .isEqualTo("n,,\u0001auth=Bearer t\u0001pool=7\u0001\u0001");
      assertThat(forms).containsExactly("grant_type=client_credentials&scope=x+y");
      String client = "sasl.oauthbearer.client.credentials.client.";
      assertThatThrownBy(() -> access(start + client + "id=a\n" + client + "secret=wrong"))
          .hasMessageContaining("401");
    } finally {
      issuer.stop(0);
    }
  }

  @Test
  void aUserWithoutPermissionIsToldSo() {
    try (TestBroker broker =
        TestBroker.start(
            Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer"))) {
      for (String command :
          List.of("user list", "user add ann", "user delete ann --yes", "acl list")) {
        assertThat(
                new Typed((command + " -b " + broker.bootstrap()).split(" ", -1))
                    .input("secret")
                    .fails())
            .as(command)
            .containsIgnoringCase("authoriz");
      }
    }
  }
}
