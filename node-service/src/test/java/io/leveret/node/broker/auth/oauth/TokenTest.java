package io.leveret.node.broker.auth.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import io.leveret.node.broker.auth.Account;
import io.leveret.node.broker.auth.LoginResult;
import io.leveret.node.config.ConfigException;
import java.nio.file.Files;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPublicKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenTest extends TokenFixture {
    private static String hmac(String keyId, byte[] secret) throws Exception {
        String input = unsigned(Map.of("alg", "HS256", "kid", keyId), claims());
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(secret, "HmacSHA256"));
        return input + "." + encoded(mac.doFinal(input.getBytes(UTF_8)));
    }

    private static String withHeader(Map<String, ?> header) throws Exception {
        return signed(unsigned(header, claims()), "SHA256withRSA", SIGNER.getKeyPair());
    }

    @Test
    void aTokenCountsOnlyWithinItsTime() throws Exception {
        openWithKey("", "");

        assertThat(accepted(token("exp", NOW + 1, "nbf", NOW + 60)).expiresAtMillis())
                .isEqualTo(NOW * 1_000 + 1_000);
        assertThat(accepted(token("exp", 1e30)).expiresAtMillis()).isLessThan(Account.NEVER / 2);
        assertThat(refusal(token("exp", NOW))).isEqualTo("the token expired at 2027-01-15T08:00:00Z");
        assertThat(refusal(token("exp", NOW - 0.5))).contains("expired");
        assertThat(refusal(token("nbf", NOW + 61))).isEqualTo("the token is not valid before 2027-01-15T08:01:01Z");
        assertThat(refusal(token("exp", "never"))).contains("exp is not a number");
        assertThat(refusal(token("exp", null))).contains("no expiry", "LEVERET_OAUTH2_REQUIRE_EXPIRY=false");

        variables.put("LEVERET_OAUTH2_REQUIRE_EXPIRY", "false");
        openWithKey("", "");
        assertThat(accepted(token("exp", null)).expiresAtMillis()).isEqualTo(Account.NEVER);
        assertThat(refusal(token("exp", NOW))).contains("expired");
    }

    @Test
    void aTokenMustBeForThisAudience() throws Exception {
        openWithKey("", "");
        accepted(token("aud", List.of("other", "rabbitmq")));
        accepted(token("aud", "other rabbitmq"));
        assertThat(refusal(token("aud", "other")))
                .isEqualTo("the token is for the audience 'other' (expected rabbitmq)");
        assertThat(refusal(token("aud", null))).contains("no audience");
        assertThat(refusal(token("aud", "x".repeat(9_000)))).hasSizeLessThan(300);

        openWithKey("auth_oauth2.verify_aud = false", "");
        accepted(token("aud", "other"));
        accepted(token("aud", null, "scope", "openid"));
        assertThat(refusal(token("aud", null))).isEqualTo("the token has neither an audience nor scopes");
        openWithKey("auth_oauth2.verify_aud = false\nauth_oauth2.additional_scopes_key = roles", "");
        accepted(token("aud", null, "roles", "rabbitmq.tag:management"));
    }

    @Test
    void theFirstValueOfARepeatedClaimCounts() throws Exception {
        openWithKey("auth_oauth2.additional_scopes_key = roles", "");
        String payload = """
                {"aud":"rabbitmq","sub":"ann","sub":"bob","exp":%d,"flag":true,"nothing":null,
                 "scope":"openid rabbitmq.tag:first","scope":["rabbitmq.tag:second"],
                 "roles":{"rabbitmq":["tag:nested"],"rabbitmq":["tag:other"]}}""".formatted(NOW + 60);
        String header = encoded("{\"alg\":\"RS256\",\"kid\":\"k1\"}".getBytes(UTF_8)) + ".";

        Account account =
                accepted(signed(header + encoded(payload.getBytes(UTF_8)), "SHA256withRSA", SIGNER.getKeyPair()));

        assertThat(account.name()).hasToString("ann");
        assertThat(account.tags()).containsExactly("first", "nested");
        for (String malformed : List.of(payload + "{}", "{\"a\":[1", "{\"a\":" + "[".repeat(20_000))) {
            assertThat(refusal(header + encoded(malformed.getBytes(UTF_8)) + ".eA"))
                    .contains("not a JSON object");
        }
    }

    @Test
    void aTokenMustHaveTheSignatureOfAKnownKey() throws Exception {
        openWithKey("", "");
        String other = token("sub", "bob");
        String changed = token().replaceFirst("[^.]*$", other.substring(other.lastIndexOf('.') + 1));

        assertThat(refusal(changed)).contains("signature does not match the key 'k1'");
        assertThat(refusal(token("k1", STRANGER, claims()))).contains("signature does not match");
        assertThat(refusal(token("k2", SIGNER, claims()))).contains("'k2' is not among auth_oauth2.signing_keys");
        assertThat(refusal(unsigned(Map.of("alg", "none", "kid", "k1"), claims()) + "."))
                .isEqualTo("the token is unsigned");
        assertThat(refusal(withHeader(Map.of("alg", "none", "kid", "k1")))).isEqualTo(Token.NOT_A_JWT);
        assertThat(refusal(withHeader(Map.of("alg", "RS256", "kid", "k1", "crit", List.of("x"), "x", 1))))
                .contains("critical");
        assertThat(refusal(withHeader(Map.of("alg", "RS256")))).contains("no kid");

        openWithKey("auth_oauth2.default_key = k1", "");
        accepted(withHeader(Map.of("alg", "RS256")));
    }

    @Test
    void aPublicKeyIsNoSharedSecretAndAlgorithmsCanBeRestricted() throws Exception {
        openWithKey("", "");
        assertThat(refusal(hmac("k1", pem(SIGNER.getKeyPair()).getBytes(UTF_8))))
                .isEqualTo("the token's algorithm is HS256, but the key 'k1' is not for it");
        assertThat(refusal(hmac("k1", SIGNER.getKeyPair().getPublic().getEncoded())))
                .contains("is not for it");

        openWithKey("auth_oauth2.algorithms.1 = RS512\nauth_oauth2.algorithms.2 = ES256", "");
        assertThat(refusal(token())).isEqualTo("the token's algorithm is 'RS256' (expected ES256, RS512)");
        accepted(signed(unsigned(Map.of("alg", "RS512", "kid", "k1"), claims()), "SHA512withRSA", SIGNER.getKeyPair()));
    }

    @Test
    void otherPasswordsAreRefusedWithoutAQuote() throws Exception {
        openWithKey("", "");

        assertThat(backend.authenticate("ann", "clover".getBytes(UTF_8), notes::add))
                .isCompletedWithValue(new LoginResult.Refused(Token.NOT_A_JWT));
        assertThat(backend.authenticate("ann", null, notes::add))
                .isCompletedWithValue(new LoginResult.Refused("there is no token"));
        for (String each : List.of("tea.with.clover", "bnVsbA.e30.eA", "W10.e30.eA", "a.b.c.d.e")) {
            assertThat(refusal(each)).isEqualTo(Token.NOT_A_JWT);
        }
        assertThat(refusal(token("k1", SIGNER, List.of(1)))).contains("not a JSON object");
        accepted(token("padding", "x".repeat(20_000)));
        assertThat(refusal(token("padding", "x".repeat(25_000)))).contains("longer than 32 KiB");
    }

    @Test
    void theNameComesFromTheFirstClaimThatHasOne() throws Exception {
        openWithKey(
                "auth_oauth2.preferred_username_claims.1 = email\nauth_oauth2.preferred_username_claims.2 = upn", "");

        assertThat(accepted(token("email", "e", "upn", "u")).name()).hasToString("e");
        assertThat(accepted(token("email", 7, "upn", "u")).name()).hasToString("u");
        assertThat(accepted(token("client_id", "c")).name()).hasToString("ann");
        assertThat(accepted(token("client_id", "c", "sub", null)).name()).hasToString("c");
        assertThat(accepted(token("sub", null)).name()).hasToString("unknown");
        assertThat(refusal(token("sub", "é".repeat(128)))).contains("longer than 255 bytes");
    }

    @Test
    void keysMayHaveEachFormOfRabbitMq() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair ec = generator.generateKeyPair();
        KeyPair ed = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        byte[] point = Arrays.copyOfRange(ed.getPublic().getEncoded(), 12, 44);
        String ecJwk = new ECKey.Builder(Curve.P_256, (ECPublicKey) ec.getPublic())
                .build()
                .toJSONString();
        openWithKey("", """
                {key_config, [{signing_keys, #{
                  <<"cert">> => {pem_file, "%s"},
                  <<"ec">> => {pem, <<"%s">>},
                  <<"ec-jwk">> => {pem_file, "%s"},
                  <<"ed">> => {pem, <<"%s">>},
                  <<"ed-jwk">> => {map, #{<<"kty">> => <<"OKP">>, <<"crv">> => <<"Ed25519">>, <<"x">> => <<"%s">>}},
                  <<"oct">> => {json, <<"{\\"kty\\":\\"oct\\",\\"k\\":\\"Y2xvdmVy\\"}">>},
                  <<"512">> => {map, #{<<"kty">> => <<"oct">>, <<"k">> => <<"Y2xvdmVy">>, <<"alg">> => <<"HS512">>}},
                  <<"uaa">> => {map, #{<<"kty">> => <<"MAC">>, <<"alg">> => <<"HMACSHA256">>, <<"value">> => <<"clover">>}}
                }}]}""".formatted(
                        file(SIGNER.getCertificatePEM()),
                        pem(ec).replace("\n", "\n    "),
                        file(ecJwk),
                        pem(ed),
                        encoded(point)));

        accepted(token("cert", SIGNER, claims()));
        for (String form : List.of("", "-jwk")) {
            accepted(signed(
                    unsigned(Map.of("alg", "ES256", "kid", "ec" + form), claims()),
                    "SHA256withECDSAinP1363Format",
                    ec));
            String input = unsigned(Map.of("alg", "EdDSA", "kid", "ed" + form), claims());
            accepted(signed(input, "Ed25519", ed));
            assertThat(refusal(input + "." + encoded(new byte[64]))).contains("signature");
        }
        assertThat(refusal(unsigned(Map.of("alg", "ES256", "kid", "ec"), claims()) + "." + encoded(new byte[64])))
                .contains("signature");
        accepted(hmac("oct", "clover".getBytes(UTF_8)));
        accepted(hmac("uaa", "clover".getBytes(UTF_8)));
        assertThat(refusal(hmac("uaa", "other".getBytes(UTF_8)))).contains("signature");
        assertThat(refusal(hmac("512", "clover".getBytes(UTF_8)))).contains("is not for it");
        assertThat(refusal(token()))
                .as("key_config replaces the keys of rabbitmq.conf")
                .contains("not among");
    }

    @Test
    void eachResourceServerHasItsOwnKeysAndInheritsTheRest() throws Exception {
        openWithKey("", """
                {resource_servers, #{
                  <<"shop">> => [{scope_prefix, <<>>}],
                  <<"partners">> => [{extra_scopes_source, <<"roles">>},
                                     {key_config, [{signing_keys, #{<<"k1">> => {pem, <<"%s">>}}}]}]
                }}""".formatted(pem(STRANGER.getKeyPair())));

        assertThat(accepted(token("aud", "shop", "scope", "tag:a rabbitmq.tag:b"))
                        .tags())
                .containsExactly("a");
        assertThat(accepted(token("k1", STRANGER, claims("aud", "partners", "roles", "partners.tag:c")))
                        .tags())
                .containsExactly("c");
        assertThat(refusal(token("aud", "partners"))).contains("signature");
        assertThat(refusal(token("k1", STRANGER, claims()))).contains("signature");
        assertThat(refusal(token("aud", "shop partners"))).contains("several resource servers");
    }

    @ParameterizedTest
    @CsvSource({"RSA, RS256, SHA256withRSA", "EC, ES256, SHA256withECDSAinP1363Format", "Ed25519, EdDSA, Ed25519"})
    void aPrivateKeyStandsForItsPublicKey(String type, String algorithm, String signature) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(type);
        if (type.equals("EC")) {
            generator.initialize(256);
        }
        KeyPair pair = generator.generateKeyPair();
        String pem = "-----BEGIN PRIVATE KEY-----\n"
                + Base64.getMimeEncoder().encodeToString(pair.getPrivate().getEncoded())
                + "\n-----END PRIVATE KEY-----\n";
        open("auth_oauth2.signing_keys.k = " + file(pem), "");

        accepted(signed(unsigned(Map.of("alg", algorithm, "kid", "k"), claims()), signature, pair));
    }

    @ParameterizedTest
    @CsvSource({"UTF-8", "UTF-16LE"})
    void aKeyFileMayComeFromWindows(String encoding) throws Exception {
        String text = "\uFEFF" + pem(SIGNER.getKeyPair()).replaceAll("\\R", " \r\n");
        open("auth_oauth2.signing_keys.k1 = " + Files.write(directory.resolve("k1"), text.getBytes(encoding)), "");

        accepted(token());
    }

    @Test
    void aliasesClaimsAndProviderKeysMayBeWrittenAsForRabbitMq4() throws Exception {
        open("""
                auth_oauth2.scope_aliases.admin = rabbitmq.tag:a rabbitmq.tag:b
                auth_oauth2.scope_aliases.1.scope = rabbitmq.tag:c
                auth_oauth2.scope_aliases.1.alias = api://mq.example/viewer
                auth_oauth2.scope_aliases.2.alias = incomplete
                auth_oauth2.resource_servers.1.id = shop
                auth_oauth2.resource_servers.1.scope_aliases.admin = shop.tag:d
                auth_oauth2.resource_servers.1.preferred_username_claims.1 = email
                auth_oauth2.default_oauth_provider = staff
                auth_oauth2.oauth_providers.staff.signing_keys.k1 = %s
                auth_oauth2.oauth_providers.staff.default_key = k1
                auth_oauth2.oauth_providers.staff.algorithms.1 = RS256
                """.formatted(file(pem(SIGNER.getKeyPair()))), "");

        assertThat(warnings).isEmpty();
        assertThat(accepted(token("scope", "admin api://mq.example/viewer incomplete"))
                        .tags())
                .containsExactly("a", "b", "c");
        Account shop = accepted(token("aud", "shop", "scope", "admin", "email", "e"));
        assertThat(shop.tags()).containsExactly("d");
        assertThat(shop.name()).hasToString("e");
        accepted(withHeader(Map.of("alg", "RS256")));
        assertThat(refusal(withHeader(Map.of("alg", "RS512")))).contains("(expected RS256)");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{key_config, []} | 'rabbitmq' has no signing keys",
                "{key_config, [{jwks_url, undefined}, {cacertfile, undefined}]} | 'rabbitmq' has no signing keys",
                "{resource_server_id, undefined} | it has no audience",
                "{default_oauth_provider, <<\"x\">>} | provider 'x' is not in",
                "{issuer, \"login\"} | LEVERET_OAUTH2_ISSUER: not a URL",
                "{key_config, [{algorithms, [<<\"RS256\">>, <<\"ES256K\">>]}]} | invalid algorithm \"ES256K\"",
                "{key_config, [{signing_keys, #{k => {pem, \"clover\"}}}]} | expected a public key",
                "{key_config, [{signing_keys, #{k => {json, \"{clover\"}}}]} | not valid JSON",
                "{key_config, [{signing_keys, #{k => \"clover\"}}]} | expected {pem_file, Path}",
                "{resource_servers, #{s => [{label, \"clover\"}]}} | s, label: unknown",
                "{resource_servers, #{s => [{key_config, [{jwks_url, \"clover\"}]}]}} | jwks_url: unknown",
                "{default_oauth_provider, x}, {oauth_providers, #{x => [{https, [{versions, [a]}]}]}} | versions: unknown",
                "{default_oauth_provider, x}, {oauth_providers, #{x => [{https, [{crl_check, best_effort}]}]}} | revocation"
            })
    void settingsWithWhichRabbitMqStartsCauseAWarningWithoutASecret(String advanced, String warning) throws Exception {
        open("", advanced);

        assertThat(warnings).contains(warning).doesNotContain("clover");
        refusal(token());
    }

    @Test
    void noStaticKeyVerifiesTheTokensOfAnUnknownProvider() throws Exception {
        openWithKey("", """
                {resource_servers, #{
                  shop => [{oauth_provider_id, typo}],
                  lab => [{oauth_provider_id, typo}, {key_config, [{signing_keys, #{k1 => {pem_file, "%s"}}}]}]}}""".formatted(file(pem(SIGNER.getKeyPair()))));

        assertThat(warnings).contains("provider 'typo' is not in", "its tokens are refused");
        accepted(token());
        refusal(token("aud", "shop"));
        refusal(token("aud", "lab"));
    }

    @Test
    void aMisspeltProviderKeyInRabbitMqConfStopsTheStart() {
        assertThatThrownBy(() -> open("auth_oauth2.oauth_providers.x.isuer = a", ""))
                .hasMessageContaining("rabbitmq.conf:2 auth_oauth2.oauth_providers.x.isuer: unknown");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "issuer = http://login.invalid | | LEVERET_OAUTH2_ISSUER: http://login.invalid/",
                "jwks_url = http://ann:clover@login.invalid | | or set LEVERET_OAUTH2_ALLOW_HTTP=true",
                "jwks_url = http://login.invalid/keys | {issuer, \"http://login.invalid\"} | JWKS_URL: http://",
                "jwks_url = ftp://ann:clover@login.invalid | | LEVERET_OAUTH2_JWKS_URL: invalid URL",
                "algorithms.1 = none | | invalid algorithm \"none\"",
                "verify_aud = true | {key_config, [{algorithms, []}]} | invalid algorithm",
                "signing_keys.k = /absent | | key 'k': cannot read /absent",
                "https.cacertfile = /absent | | cacertfile /absent cannot be read",
                "oauth_providers.x.https.crl_check = true | {default_oauth_provider, x} | revocation lists",
                "default_oauth_provider = x | {oauth_providers, #{x => clover}} | PROVIDERS, x: expected a map",
                "verify_aud = true | {scope_aliases, [clover]} | SCOPE_ALIASES: expected a map"
            })
    void wrongSettingsStopTheStartWithoutASecret(String conf, String advanced, String reason) {
        assertThatThrownBy(() -> open("auth_oauth2." + conf, advanced == null ? "" : advanced))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("clover");
    }
}
