package io.leveret.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.admin.security.LoginSettings;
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
