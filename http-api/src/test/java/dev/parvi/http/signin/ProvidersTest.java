package dev.parvi.http.signin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.typesafe.config.ConfigFactory;
import dev.parvi.http.tls.CertificateAuthority;
import dev.parvi.http.tls.TlsFolder;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tokens and key sets in the forms of common identity providers. */
class ProvidersTest {
    private static final IdentityProvider PROVIDER = new IdentityProvider();
    private static final String OF_DEX = "CiQwOGE4Njg0Yi1kYjg4LTRiNzMtOTBhOS0zY2QxNjYxZjU0NjYSBWxvY2Fs";

    @AfterAll
    static void stop() {
        PROVIDER.close();
    }

    private static SecuritySettings settings(IdentityProvider provider, String more) {
        return SecuritySettings.from(ConfigFactory.parseString(provider.settings() + "parvi.security {" + more + "}")
                .withFallback(ConfigFactory.defaultReference()));
    }

    /** Verifies a token with these members of JSON besides the usual ones. A null removes the audience. */
    private static Principal verify(String settings, String header, String claims)
            throws ParseException, JOSEException {
        var head = new HashMap<String, Object>(
                Map.of("alg", "ES256", "kid", PROVIDER.key().getKeyID()));
        head.putAll(json(header));
        var payload = new HashMap<String, Object>(Map.of("iss", PROVIDER.issuer(), "aud", "shop", "sub", "ida"));
        payload.put("exp", Instant.now().getEpochSecond() + 300);
        payload.putAll(json(claims));
        payload.remove("aud", null);
        var token = new JWSObject(JWSHeader.parse(head), new Payload(JSONObjectUtils.toJSONString(payload)));
        token.sign(new ECDSASigner(PROVIDER.key()));
        var all = settings(PROVIDER, settings);
        return new JwtVerifier(all, PROVIDER.keys()).verify(JwtVerifier.parse(token.serialize(), all.algorithms()));
    }

    private static Map<String, Object> json(String members) throws ParseException {
        return JSONObjectUtils.parse("{" + members.replace('`', '"').replace("DEX", OF_DEX) + "}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Keycloak           | `typ`:`Bearer`, `azp`:`web`, `scope`:`openid`
            Keycloak before 25 | `typ`:`Bearer`, `azp`:`shop`, `nonce`:`n`
            Entra 1, a program | `ver`:`1.0`, `tid`:`t`, `appid`:`web`
            Entra 2, a program | `ver`:`2.0`, `tid`:`t`, `azp`:`shop`
            Entra 2, a user    | `ver`:`2.0`, `tid`:`t`, `azp`:`web`, `scp`:`read`
            Azure AD B2C       | `ver`:`1.0`, `azp`:`shop`, `nonce`:`n`
            Auth0              | `aud`:[`shop`, `https://a.example/userinfo`], `azp`:`web`, `scope`:`openid`
            Auth0, a program   | `azp`:`job`, `gty`:`client-credentials`
            Okta               | `ver`:1, `jti`:`AT.x`, `cid`:`web`, `scp`:[`openid`]
            Dex                | `sub`:`DEX`, `nonce`:`n`, `at_hash`:`h`
            Kubernetes         | `aud`:[`shop`], `jti`:`j`, `kubernetes.io`:{`namespace`:`default`}
            Cognito            | `aud`:null, `token_use`:`access`, `client_id`:`shop`
            """)
    void an_access_token_is_accepted(String provider, String claims) throws Exception {
        assertThat(verify("", "", claims).isSignedIn()).as(provider).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Keycloak | `typ`:`ID`, `azp`:`shop`
            Entra    | `ver`:`2.0`, `tid`:`t`, `roles`:[`operator`]
            Auth0    | `nonce`:`n`, `sid`:`s`
            Okta     | `ver`:1, `jti`:`ID.x`, `idp`:`i`
            Dex      | `sub`:`DEX`, `at_hash`:`h`, `c_hash`:`c`
            Cognito  | `token_use`:`id`
            Google   | `sub`:`110169484474386276334`, `azp`:`shop`, `at_hash`:`h`
            """)
    void an_id_token_is_refused_unless_a_setting_allows_it(String provider, String claims) throws Exception {
        assertThatThrownBy(() -> verify("", "", claims)).as(provider).hasMessageContaining("ID token");
        assertThat(verify("id-tokens = on", "", claims).isSignedIn()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            `typ`:`application/at+jwt` | `nonce`:`n`
            `typ`:`at+JWT`             | `nonce`:`n`
            `x5t#S256`:`AAAA`          | ''
            """)
    void a_header_may_have_a_type_and_a_thumbprint(String header, String claims) throws Exception {
        assertThat(verify("", header, claims).id()).isEqualTo("ida");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            `exp`:null                                            | exp
            `aud`:[null]                                          | audience
            `iss`:null                                            | iss
            `iss`:`https://other.invalid` | issuer https://other.invalid is not http
            `cnf`:{`jkt`:`key`} | DPoP
            `sub`:null                                            | sub
            `aud`:`shop other`                                    | audience
            `aud`:null, `client_id`:`shop`                        | audience
            `aud`:null, `token_use`:`access`, `client_id`:`bank`  | [bank]
            `aud`:`bank`, `token_use`:`access`, `client_id`:`shop` | [bank]
            """)
    void a_token_for_another_service_or_without_a_value_is_refused(String claims, String cause) {
        assertThatThrownBy(() -> verify("", "", claims))
                .isInstanceOf(NotSignedIn.class)
                .hasMessageContaining(cause);
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "[]", "{\"alg\":null}", "{\"alg\":\"ES256\",\"crit\":[null],\"jwk\":5}"})
    void a_header_that_is_none_is_refused(String header) {
        var algorithms = settings(PROVIDER, "").algorithms();
        assertThatThrownBy(() -> JwtVerifier.parse(Base64URL.encode(header) + ".e30.AA", algorithms))
                .isInstanceOf(NotSignedIn.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            `groups`:`forklift operator`                        | [forklift operator]
            `scope`:`read  write`, `scp`:`list`                 | [read, write, list]
            `groups`:{`teller`:{`17`:`example.org`}}            | [teller]
            `groups`:{`operator`:false, `viewer`:{}, `admin`:0} | []
            """)
    void only_scopes_are_split_into_roles(String claims, String roles) throws Exception {
        assertThat(verify("role-claims = [groups, scope, scp]", "", claims).roles())
                .hasToString(roles);
    }

    @Test
    void a_delimiter_splits_a_text_but_not_the_elements_of_a_list() throws Exception {
        var settings = "role-claims = [groups], role-delimiter = \" \"";
        assertThat(verify(settings, "", "`groups`:`teller  viewer`").roles()).containsExactly("teller", "viewer");
        assertThat(verify(settings, "", "`groups`:[`forklift operator`]").roles())
                .containsExactly("forklift operator");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void saved_files_give_the_same_keys_and_tokens(String encoding, @TempDir Path folder) throws IOException {
        var unusable = """
                \uFEFF{"keys":[{"kty":"EC","crv":"BP-256","x":"AA","y":"AA"},\r{"kty":"RSA","e":"AQAB"},{"kty":"AKP"},\
                """;
        var charset = Charset.forName(encoding);
        var keys = Files.writeString(
                folder.resolve("keys"), unusable + PROVIDER.key().toPublicJWK() + "]}", charset);
        var script = ScriptTokens.create("jörg", List.of());
        var tokens = Files.writeString(folder.resolve("tokens"), "\uFEFF" + script.line() + "\r# End", charset);
        try (var signIn = SignIn.start(settings(PROVIDER, "keys = \"" + keys + "\", tokens = \"" + tokens + "\""))) {
            for (var token : List.of(script.token(), PROVIDER.token("jörg")))
                assertThat(signIn.find(new Credentials("Bearer " + token, Principal.ANONYMOUS, ""))
                                .join()
                                .id())
                        .isEqualTo("jörg");
        }
    }

    @Test
    void kubernetes_publishes_its_keys_to_a_service_account(@TempDir Path folder) throws Exception {
        CertificateAuthority.create("cluster").issue(folder, "api", List.of(), List.of("127.0.0.1"));
        var token = folder.resolve("token");
        var trusting = "issuer-authority = \"" + folder.resolve("ca.crt") + "\"";
        try (var api = new IdentityProvider(TlsFolder.open(folder).context())) {
            api.authorization = "Bearer first";
            assertThatThrownBy(new ProviderKeys(settings(api, trusting))::read)
                    .hasMessageContainingAll("403", "issuer-token");

            var settings = settings(api, trusting + ", issuer-token = \"" + token + "\"");
            assertThatThrownBy(() -> new ProviderKeys(settings)).hasMessageStartingWith("parvi.security.issuer-token");
            Files.writeString(token, "first\n", UTF_8);
            var keys = new ProviderKeys(settings);
            assertThat(keys.read()).isEqualTo(api.keys());

            api.authorization = "Bearer second";
            Files.writeString(token, "second", UTF_8);
            assertThat(keys.read()).isEqualTo(api.keys());
        }
    }

    @Test
    void a_redirect_gets_no_token_and_never_leaves_https(@TempDir Path folder) throws Exception {
        CertificateAuthority.create("test").issue(folder, "id", List.of(), List.of("127.0.0.1"));
        var context = TlsFolder.open(folder).context();
        var token = Files.writeString(folder.resolve("token"), "secret");
        try (var first = new IdentityProvider(context);
                var second = new IdentityProvider(context)) {
            var keys = new ProviderKeys(settings(
                    first,
                    "issuer-authority = \"" + folder.resolve("ca.crt") + "\", issuer-token = \"" + token + "\""));
            first.authorization = "Bearer secret";
            first.keysMovedTo = second.issuer() + "/keys";
            assertThat(keys.read()).isEqualTo(second.keys());

            first.keysMovedTo = PROVIDER.issuer() + "/keys";
            assertThatThrownBy(keys::read).hasMessageContaining("no https URL");
            first.keysMovedTo = "/keys";
            assertThatThrownBy(keys::read).hasMessageContaining("redirects more than");
        }
    }
}
