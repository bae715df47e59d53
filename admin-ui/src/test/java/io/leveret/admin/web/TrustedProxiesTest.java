package io.leveret.admin.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whose word on a client's address counts. */
class TrustedProxiesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                    | 192.0.2.1       | 127.0.0.1                        | 192.0.2.1
            10.0.0.0/8            | 192.0.2.1       | 127.0.0.1                        | 192.0.2.1
            10.0.0.0/8            | 10.1.1.1        | ''                               | 10.1.1.1
            10.0.0.0/8            | 10.1.1.1        | 192.0.2.7                        | 192.0.2.7
            10.0.0.0/8            | 10.1.1.1        | 127.0.0.1, 192.0.2.7             | 192.0.2.7
            10.0.0.0/8, 127.0.0.1 | 127.0.0.1       | 127.0.0.1, 192.0.2.7, 10.2.2.2   | 192.0.2.7
            10.0.0.0/8            | 10.1.1.1        | 192.0.2.7:50123                  | 192.0.2.7
            ::1                   | 0:0:0:0:0:0:0:1 | [2001:db8::7]:50123              | 2001:db8::7
            fd00::/8              | fd00::1         | 2001:db8::7                      | 2001:db8::7
            fd00::/8              | 10.1.1.1        | 2001:db8::7                      | 10.1.1.1
            127.0.0.1             | 127.0.0.1       | localhost                        | 0.0.0.0
            127.0.0.1             | 127.0.0.1       | 127.0.0.1,                       | 0.0.0.0
            """)
    void theLastHopThatIsNoTrustedProxyIsTheClient(String trusted, String peer, String header, String client) {
        assertThat(new TrustedProxies(trusted).clientAddress(peer, header)).isEqualTo(client);
    }

    @ParameterizedTest
    @ValueSource(strings = {"haproxy", "10.0.0", "10.0.0.256", "10.0.0.0/33", "*", "1:::2"})
    void aWrongEntryIsNamed(String entry) {
        assertThatThrownBy(() -> new TrustedProxies("10.0.0.1, " + entry))
                .hasMessageContaining("'" + entry + "' is neither an IP address");
    }
}
