package io.leveret.admin.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CookieCipherTest {
    /** Encrypted by release 1.1.0. */
    private static final String COOKIE = "qAKRQFWiaWIVdwvwHph0yIBW6P-y8AbUpzgnrgpoLggbRcnLDHu2xm25k_WMBrmrsZ8HijZn";

    private final CookieCipher cipher = new CookieCipher("login", "the secret");

    @Test
    void decryptsACookieOfAnEarlierRelease() {
        assertThat(cipher.decrypt(COOKIE, "alice")).contains("grüße from 1.1.0");
    }

    @Test
    void encryptsEachValueWithANewNonce() {
        String cookie = cipher.encrypt("text", "alice");

        assertThat(cookie).isNotEqualTo(cipher.encrypt("text", "alice"));
        assertThat(cipher.decrypt(cookie, "alice")).contains("text");
    }

    @Test
    void rejectsOtherOwnersOtherKeysAndMalformedValues() {
        assertThat(cipher.decrypt(COOKIE, "bob")).isEmpty();
        assertThat(new CookieCipher("flash", "the secret").decrypt(COOKIE, "alice"))
                .isEmpty();
        for (String value : List.of("", "not Base64", COOKIE.substring(0, 20), COOKIE.substring(4))) {
            assertThat(cipher.decrypt(value, "alice")).isEmpty();
        }
    }
}
