package io.leveret.node.broker.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.MessageOutcome;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpectationsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            orders                  | DUPLICATE          | policy   | x-message-deduplication | false | true
            orders                  | REFUSED            | policy   | max-length              | false | false
            orders                  | REJECTED           | policy   | dead-letter-reasons     | false | true
            orders                  | REJECTED           | unset    | dead-letter-exchange    | false | false
            orders                  | EXPIRED            | message  | expiration              | false | false
            orders                  | QUEUE_EXPIRED      | policy   | expires                 | false | false
            replies                 | QUEUE_EXPIRED      | policy   | expires                 | true  | true
            replies                 | QUEUE_AUTO_DELETED | queue    | auto_delete             | true  | true
            replies                 | QUEUE_LOST         | queue    | durable                 | true  | false
            mqtt-subscription-*     | QUEUE_EXPIRED      | argument | x-expires               | false | true
            mqtt-subscription-aqos0 | MAXLEN             | argument | x-max-length            | false | true
            mqtt-subscription-aqos1 | MAXLEN             | policy   | max-length              | false | false
            mqtt-subscription-aqos1 | EXPIRED            | message  | expiration              | false | true
            mqtt-subscription-aqos1 | EXPIRED            | policy   | message-ttl             | false | false
            amq.mqtt.retained       | EXPIRED            | message  | expiration              | false | true
            amq.mqtt.retained       | CORRUPT            | unset    | none                    | false | false
            """)
    void onlyThePurposeOfAFeatureIsIntended(
            String queue, MessageOutcome reason, String source, String key, boolean isTemporary, boolean isIntended) {
        assertThat(Expectations.isIntended(queue, reason, new DiscardCause(source, null, key, null), isTemporary))
                .isEqualTo(isIntended);
    }
}
