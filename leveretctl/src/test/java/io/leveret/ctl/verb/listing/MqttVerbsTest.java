package io.leveret.ctl.verb.listing;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import org.junit.jupiter.api.Test;

class MqttVerbsTest extends CtlTest {
    @Test
    void listsConnectionsByTransport() {
        answers.put("GET /connections", """
                200 [{"name":"a","protocol":"AMQP 0-9-1"},
                     {"name":"b","protocol":"MQTT 3-1-1","client_properties":{"client_id":"pump"}},
                     {"name":"c","protocol":"Web MQTT 5-0","client_properties":{"client_id":"tab"}}]""");

        assertThat(run("list_mqtt_connections", "-q").out()).isEqualTo("client_id\tconn_name\npump\tb\n");
        assertThat(run("list_web_mqtt_connections", "-s", "client_id", "protocol")
                        .out())
                .isEqualTo("tab\t{'Web MQTT',{5,0}}\n");
    }

    @Test
    void listsAllPagesOfRetainedMessages() {
        answers.put("GET /vhosts/%2F?disable_stats=true", "200 {}");
        answers.put("GET /retained-messages/%2F?count=1000&after=", """
                200 {"messages":[{"topic":"a/1","payload":"x\\ty"}],"next":"a.1"}""");
        answers.put("GET /retained-messages/%2F?count=1000&after=a.1", """
                200 {"messages":[{"topic":"a/2","payload":"z"}],"next":null}""");

        assertThat(run("list_retained_messages", "-s", "topic", "payload"))
                .isEqualTo(new Run(0, "a/1\tx\\011y\na/2\tz\n", ""));
    }
}
