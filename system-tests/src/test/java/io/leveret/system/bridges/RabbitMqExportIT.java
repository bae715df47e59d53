package io.leveret.system.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import io.leveret.system.harness.RabbitMqCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Imports exports into RabbitMQ, which must refuse or skip what {@code --for-rabbitmq} warns of, and take the rest. */
@Tag("rabbitmq")
@OnSharedCluster
class RabbitMqExportIT {
    private static final String SHOVEL = "'parameters':[{'component':'shovel','name':'s','value':"
            + "{'src-uri':'amqp:///back','dest-uri':'amqp:///back','src-queue':'a','dest-queue':'b'%s}}]";
    private static final String POLICY =
            "'policies':[{'name':'p','pattern':'^q','apply-to':'classic_queues','definition':{%s}}]";
    private static final String QUEUE = "'queues':[{'name':'q','durable':true,'arguments':{%s}}]";

    @Test
    void warningsMatchTheImport() throws Exception {
        Cluster leveret = Cluster.shared();
        try (RabbitMqCluster rabbit = RabbitMqCluster.startHere()) {
            for (String section : List.of(
                    POLICY.formatted("'inherit':true,'max-length':5"),
                    POLICY.formatted("'target-group-size':0"),
                    POLICY.formatted("'stream-filter-size-bytes':2"),
                    SHOVEL.formatted(",'paused':true"),
                    SHOVEL.formatted(",'src-consumer-name':'c'"),
                    QUEUE.formatted("'x-dead-letter-strategy':'at-least-once'"),
                    QUEUE.formatted("'x-delivery-limit':5,'x-delayed-retry-type':'disabled'"),
                    "'exchanges':[{'name':'x','type':'x-consistent-hash'}]")) {
                assertThat(transfer(leveret, rabbit, section, false))
                        .as(section)
                        .contains("refuses");
            }

            String keys = rabbit.canMirror() ? "'ha-mode':'all','max-length':5" : "'max-length':5";
            String rest = "," + QUEUE.formatted("") + "," + SHOVEL.formatted("")
                    + ",'bindings':[{'source':'amq.topic','destination':'q','destination_type':'queue'}]";
            assertThat(transfer(leveret, rabbit, POLICY.formatted(keys) + rest, true))
                    .isEmpty();
            await().until(() -> rabbit.get("/api/queues/back/q").hasNonNull("policy"));

            String skipped = POLICY.formatted(keys + ",'dead-letter-strategy':'at-least-once'");
            assertThat(transfer(leveret, rabbit, skipped + rest, true)).contains("skips the whole policy for classic");
            await().until(() -> !rabbit.get("/api/queues/back/q").hasNonNull("policy"));
        }
    }

    /** Exports a cluster that has these objects, imports the file into RabbitMQ, and returns the warnings. */
    private static String transfer(Cluster leveret, RabbitMqCluster rabbit, String sections, boolean isAccepted)
            throws Exception {
        leveret.api("PUT", "/api/vhosts/back", "{}");
        try {
            assertThat(leveret.api("POST", "/api/definitions/back", "{" + sections + "}")
                            .body())
                    .isEmpty();
            Cluster.Output export = leveret.ctl(1, "export_definitions", "--for-rabbitmq", "-");
            assertThat(export.code()).isZero();
            Cluster.Answer response = rabbit.api("POST", "/api/definitions", export.out());
            assertThat(response.status() < 300).as("%s: %s", sections, response).isEqualTo(isAccepted);
            return export.err();
        } finally {
            leveret.api("DELETE", "/api/vhosts/back", "");
        }
    }
}
