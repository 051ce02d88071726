package io.millrace.interop.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.interop.Web;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Single sign-on with a provider that misbehaves on request. [KeycloakTest] has a real one.
@Timeout(600)
@Tag("integrations")
final class SignOnTest {
  private static final String PUBLIC = "https://console.example/millrace/";
  @AutoClose private static TestIssuer issuer;
  @AutoClose private static SecuredNodes nodes;
  private static Web web;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    issuer = new TestIssuer();
    Map<String, String> settings = SecuredNodes.withTokens(issuer);
    settings.putAll(
        Map.of(
            "console.url",
            PUBLIC,
            "console.sso.issuer",
            issuer.url(),
            "console.sso.client.id",
            "console",
            "console.sso.allowed.groups",
            "staff,admins",
            "console.sso.recheck.ms",
            "0",
            "sasl.oauthbearer.expected.audience",
            "",
            "sasl.oauthbearer.allow.unverified.audience",
            "true"));
    nodes = new SecuredNodes(folder, 2, settings);
    nodes.cluster.start();
    web = nodes.webs.getFirst();
  }

  /// A sign-in that has reached the provider.
  private record Attempt(String cookie, String location) {
    static Attempt begin() throws Exception {
      HttpResponse<String> response =
          web.send("GET", "/api/sso", "", "X-Forwarded-Host", "evil.example");
      assertThat(header(response, "Set-Cookie")).endsWith("HttpOnly; SameSite=Lax; Secure");
      return new Attempt(
          cookieOf(response), URLDecoder.decode(header(response, "Location"), UTF_8));
    }

    String callback() {
      return "/api/sso-callback?code=c&state=" + Web.find("state=([^&]+)", location);
    }

    HttpResponse<String> finish(Map<String, ?> changes) throws Exception {
      Map<String, Object> claims =
          new HashMap<>(Map.of("nonce", Web.find("nonce=([^&]+)", location)));
      claims.putAll(changes);
      vouch(claims);
      return web.send("GET", callback(), "", "Cookie", cookie, "Sec-Fetch-Site", "cross-site");
    }
  }

  private static void vouch(Map<String, ?> changes) throws IOException {
    Map<String, Object> claims =
        new HashMap<>(Map.of("sub", "admin", "aud", "console", "groups", "staff"));
    claims.putAll(changes);
    issuer.answer(
        "/grant",
        200,
        Map.of("id_token", issuer.token(claims), "access_token", "a", "refresh_token", "r"));
  }

  private static String header(HttpResponse<String> response, String name) {
    return response
        .headers()
        .firstValue(name)
        .orElseThrow(() -> new AssertionError(response.body()));
  }

  private static String cookieOf(HttpResponse<String> response) {
    return header(response, "Set-Cookie").split(";", 2)[0];
  }

  private static String whoAmI(String cookie) throws Exception {
    return web.get("/api/whoami", "Cookie", cookie);
  }

  @Test
  void manyGroupsFitAndOnlyThePublicAddressIsUsed() throws Exception {
    Attempt attempt = Attempt.begin();
    HttpResponse<String> answer =
        attempt.finish(
            Map.of(
                "groups",
                Stream.concat(
                        Stream.of("staff"),
                        IntStream.range(0, 300).mapToObj(i -> "a long name of group " + i))
                    .toList()));

    assertThat(attempt.location)
        .contains("redirect_uri=" + PUBLIC + "api/sso-callback", "code_challenge_method=S256");
    assertThat(header(answer, "Location")).isEqualTo(PUBLIC);
    assertThat(header(answer, "Set-Cookie")).hasSizeLessThan(120).endsWith("Strict; Secure");
    assertThat(whoAmI(cookieOf(answer)))
        .contains("'user':'sso/admin'", "group 299", "'isUnmatched':true");
  }

  @ParameterizedTest
  @CsvSource({
    "nonce, other, nonce of another",
    "iss, http://other, Issuer",
    "aud, millrace, Audience",
    "azp, other, another client",
    "hasgroups, true, has overflowed",
    "groups, guests, the groups [guests]"
  })
  void aWrongIdTokenIsRefusedWithItsReason(String claim, String value, String reason)
      throws Exception {
    long failed = failedSignOns();
    HttpResponse<String> answer = Attempt.begin().finish(Map.of(claim, value));

    assertThat(answer.statusCode()).isEqualTo(403);
    assertThat(answer.headers().firstValue("Set-Cookie")).isEmpty();
    assertThat(answer.body()).contains(reason);
    nodes.awaitLogged(reason);
    assertThat(failedSignOns()).isEqualTo(failed + 1);
  }

  private static long failedSignOns() throws Exception {
    String token = issuer.token(Map.of("sub", "ann", "aud", "any", "groups", "admins"));
    String page = web.get("/metrics", "Authorization", "Bearer " + token);
    return Long.parseLong(Web.find("failures_total.method='sign_on'. (\\d+)", page));
  }

  @Test
  void anAnswerCountsOnceAndOnlyForItsBrowserAndNode() throws Exception {
    Attempt attempt = Attempt.begin();
    String callback = attempt.callback();
    String[] cookie = {"Cookie", attempt.cookie};

    assertThat(web.get(callback)).contains("has not sent its cookie");
    assertThat(web.get(callback, "Cookie", Attempt.begin().cookie)).contains("not this browser's");
    assertThat(web.get(callback + "x", cookie)).contains("not this browser's");
    assertThat(web.get(callback + "&iss=http://other", cookie)).contains("not from the issuer");
    assertThat(web.get(callback.replace("code=c", "error=%3Cb%3E"), cookie))
        .contains("answers &lt;b>");
    assertThat(nodes.webs.getLast().get(callback, cookie))
        .contains("began at node 1, but its answer has reached node 2");
    assertThat(attempt.finish(Map.of()).statusCode()).isEqualTo(303);
    assertThat(attempt.finish(Map.of()).body()).contains("was used before");
  }

  @Test
  void aSessionFollowsTheProviderAndOutlastsItsOutage() throws Exception {
    String first = cookieOf(Attempt.begin().finish(Map.of("groups", "admins")));
    String second = cookieOf(Attempt.begin().finish(Map.of("groups", "admins")));
    assertThat(whoAmI(first)).contains("is a super user");
    vouch(Collections.singletonMap("groups", null));
    issuer.answer("/userinfo", 200, Map.of("sub", "admin", "groups", List.of("staff")));
    assertThat(whoAmI(first)).contains("'claimed':['staff']", "no ACL names");

    issuer.answer("/grant", 400, Map.of("error", "invalid_grant"));
    assertThat(whoAmI(first)).startsWith("401").contains("invalid_grant");
    issuer.answer("/grant", 503, Map.of());
    assertThat(whoAmI(first)).startsWith("401");
    assertThat(whoAmI(second)).startsWith("200");
  }

  @Test
  void anIdTokenIsNoAccessToken() throws Exception {
    List<String> both = List.of("console", "any");

    assertThat(withBearer(Map.of("sub", "ann", "aud", "any"))).startsWith("200");
    assertThat(withBearer(Map.of("sub", "ann", "aud", both, "azp", "job"))).startsWith("200");
    assertThat(withBearer(Map.of("sub", "ann", "aud", "console"))).startsWith("401");
    assertThat(withBearer(Map.of("sub", "ann", "aud", both, "azp", "console"))).startsWith("401");
  }

  private static String withBearer(Map<String, ?> claims) throws Exception {
    return web.get("/topics", "Authorization", "Bearer " + issuer.token(claims));
  }
}
