package io.leveret.ctl.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NotFoundMessagesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            /queues/%2F/orders/contents | Not Found          | queue 'orders' not found in vhost '/'
            /queues/v/a%2Fb%20%2B?x=/y  | ""                 | queue 'a/b +' not found in vhost 'v'
            /queues/v/orders            | vhost_not_found    | vhost 'v' not found
            /exchanges/v                | Not Found          | vhost 'v' not found
            /users/bob                  | Not Found          | user 'bob' not found
            /queues/v/orders/leader     | node 'n' not found | node 'n' not found
            /standby                    | Not Found          | object not found (HTTP 404 for /standby)
            """)
    void theMissingObjectIsNamed(String path, String reason, String text) {
        assertThat(NotFoundMessages.describe(path, reason)).isEqualTo(text);
    }
}
