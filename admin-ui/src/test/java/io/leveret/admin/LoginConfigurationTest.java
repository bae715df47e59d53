package io.leveret.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.admin.security.LoginSettings;
import io.leveret.admin.sso.ProviderSettings;
import io.leveret.admin.sso.ProviderSettings.Trust;
import io.leveret.admin.sso.SsoSettings;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoginConfigurationTest {
    private static Map<String, String> singleSignOnWith(String name, String value) {
        Map<String, String> variables = new HashMap<>(Map.of(
                "LEVERET_ADMIN_OAUTH_ENABLED", "true",
                "LEVERET_ADMIN_OAUTH_CLIENT_ID", "ui",
                "LEVERET_ADMIN_OAUTH_PROVIDER_URL", "https://id.example"));
        variables.put("LEVERET_ADMIN_" + name, value);
        return variables;
    }

    @ParameterizedTest
    @CsvSource({
        "OAUTH_SCOPES,             a,     true,  false, true",
        "OAUTH_DISABLE_BASIC_AUTH, false, true,  true,  true",
        "DISABLE_BASIC_AUTH,       true,  false, false, true",
        "OAUTH_ENABLED,            false, true,  true,  false",
        "OAUTH_CLIENT_ID,          '',    true,  true,  false",
        "OAUTH_PROVIDER_URL,       '',    true,  true,  false"
    })
    void completeSettingsReplaceTheFormUnlessBothAreAskedFor(
            String name, String value, boolean hasBasicAuth, boolean hasForm, boolean hasSso) {
        Map<String, String> variables = singleSignOnWith(name, value);
        LoginSettings settings = LoginConfiguration.read(each -> variables.getOrDefault(each, ""));

        assertThat(settings.hasBasicAuth()).isEqualTo(hasBasicAuth);
        assertThat(settings.hasPasswordForm()).isEqualTo(hasForm);
        assertThat(settings.sso() != null).isEqualTo(hasSso);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "OAUTH2_DEFAULT_PROVIDER  | staff                                     | https://staff.example/a | ''   | CA_FILE",
                "OAUTH2_DEFAULT_PROVIDER  | lab                                       | https://lab.example     | ''   | ANY",
                "OAUTH2_RESOURCE_SERVERS  | [{a, [{id, mq}, {oauth_provider_id, lab}]}] | https://lab.example   | mq   | ANY",
                "OAUTH2_DEFAULT_PROVIDER  | ''                                        | https://top.example     | ''   | ANY",
                "ADMIN_OAUTH_PROVIDER_URL | https://public.example/ | https://public.example | '' | CA_FILE_AND_JAVA"
            })
    void theProviderIsThatOfTheResourceServer(String name, String value, String url, String audience, Trust trust) {
        Map<String, String> variables = singleSignOnWith("OAUTH_PROVIDER_URL", "");
        variables.put("LEVERET_OAUTH2_ISSUER", "https://top.example?appid=1");
        variables.put("LEVERET_OAUTH2_TLS_VERIFY", "verify_none");
        variables.put("LEVERET_OAUTH2_PROVIDERS", """
                #{staff => [{issuer, "https://staff.example/a"}, {https, [{cacertfile, "/staff.pem"}]}],
                  lab => [{issuer, "https://lab.example"}, {https, [{peer_verification, verify_none}]}]}""");
        variables.put("LEVERET_" + name, value);

        SsoSettings sso = LoginConfiguration.read(each -> variables.getOrDefault(each, ""))
                .sso();

        assertThat(sso.resourceServerId()).isEqualTo(audience);
        assertThat(sso.provider())
                .isEqualTo(new ProviderSettings(
                        url + "/.well-known/openid-configuration",
                        "",
                        "",
                        value.equals("staff") ? "/staff.pem" : "",
                        trust));
    }

    @ParameterizedTest
    @CsvSource({
        "DISABLE_BASIC_AUTH, yes",
        "OAUTH_PROVIDER_URL, id.example",
        "OAUTH_METADATA_URL, file:/a",
        "OAUTH_SCOPES, é"
    })
    void aWrongValueStopsTheStart(String name, String value) {
        assertThatThrownBy(() -> AdminProperties.of(singleSignOnWith(name, value)))
                .hasMessageContaining("LEVERET_ADMIN_" + name + ": ");
    }
}
