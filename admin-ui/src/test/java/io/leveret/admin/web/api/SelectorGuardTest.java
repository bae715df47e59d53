package io.leveret.admin.web.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.model.api.MessageOperations;
import io.leveret.model.api.Operation;
import io.leveret.model.api.Operations;
import io.leveret.model.api.Query;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.http.HttpHeaders;

class SelectorGuardTest extends AdminTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST queues/v/q/moves                  | {"action":"requeue","id":"1-1-1"}        | id
            POST queues/v/q/moves                  | {"action":"requeue","id":null}           | id
            POST queues/v/q/moves                  | {"action":"requeue","messageIds":["1"]}  | messageIds
            POST queues/v/q/moves                  | {"action":"requeue","cuont":1}           | cuont
            POST queues/v/q/moves                  | {"action":"requeue","filters":{}}        | filters
            POST queues/v/q/moves                  | {"action":"requeue","reason":"expired"}  | reason
            POST queues/v/q/moves?count=1          | {"action":"requeue"}                     | count
            POST queues/v/q/moves?filter.text=a    | {"action":"requeue"}                     | filter.text
            POST queues/v/q/get                    | {"count":1,"ids":["1-1-1"]}              | ids
            DELETE queues/v/q/contents?limit=0     |                                          | limit
            DELETE queues/v/q/contents             | {"filter":{"text":"a"}}                  | filter
            DELETE queues/v/q/contents             | count=1                                  | count
            PUT queues/v/q/pause?seconds=5         |                                          | seconds
            DELETE vhosts/v?if-empty=true          |                                          | if-empty
            DELETE topic-permissions/v/u           | {"exchange":"x"}                         | exchange
            DELETE connections/username/u?vhost=v  |                                          | vhost
            DELETE queues/v/q/contents?if-empty    |                                          | if-empty
            POST rebalance/queues?queue-pattern=a  |                                          | queue-pattern
            POST migration/drain                   | {"patern":"^a"}                          | patern
            POST definitions?vhost=v               | {}                                       | vhost
            PUT policies/v/p?apply-to=queues       | {"pattern":"","definition":{}}           | apply-to
            """)
    void refusesIgnoredSelector(String request, String body, String field) throws Exception {
        HttpResponse<String> response = send(request, body);

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("'" + field + "'", "nothing was changed");
        assertThat(NODE.changes()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DELETE queues/v/q?if_empty=true          |                                      | queues/v/q?if-empty=true
            DELETE queues/v/q?if-empty=True          |                                      | queues/v/q?if-empty=true
            DELETE queues/v/q?if-unused              |                                      | queues/v/q?if-unused=true
            DELETE queues/v/q                        | {"ifEmpty":true}                     | queues/v/q?if-empty=true
            DELETE queues/v/q?if-empty=False         | {"dry_run":false}                    | queues/v/q
            DELETE queues/v/q                        | {"state":"running","messages":3}     | queues/v/q
            DELETE exchanges/v/x?ifunused=1          |                                      | exchanges/v/x?if-unused=true
            POST rebalance/queues                    | leaders_only=true                    | queues?leaders-only=true
            DELETE queues/v/q/contents?_=1           | {"vhost":"v","name":"q","mode":"x"}  | queues/v/q/contents
            DELETE queues/v/q/contents               | {"reason":"cleanup","request_id":7}  | queues/v/q/contents
            DELETE queues/v/q/contents               | not JSON                             | queues/v/q/contents
            POST queues/v/q/moves                    | {"action":"requeue","comment":"a"}   | queues/v/q/moves
            POST migration/drain                     | {"pattern":"^a"}                     | migration/drain
            """)
    void honoursFlagsAndAcceptsOtherFields(String request, String body, String target) throws Exception {
        send(request, body);

        assertThat(NODE.changes())
                .extracting(FakeNode.Received::target)
                .singleElement()
                .asString()
                .endsWith(target);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"?dryRun=1 | x", "?x | dry-run", "?x | dry_run"})
    void noOperationIgnoresDryRun(String query, String field) throws Exception {
        for (Operation<?> operation : Operations.all()) {
            if (operation.isExposed() && !operation.isReadOnly()) {
                NODE.forget();
                String required =
                        operation == MessageOperations.MOVE ? ",'action':'requeue'" : ",'pattern':'','definition':{}";
                HttpResponse<String> response = send(
                        operation.toString().replaceAll("\\{\\w+}", "q") + query,
                        "{'" + field + "':true" + required + "}");

                if (operation.query().contains(Query.DRY_RUN)) {
                    assertThat(NODE.received())
                            .as("%s", operation)
                            .singleElement()
                            .asString()
                            .containsPattern("/preview|/deletion|dry-run=true|\"dry_run\":true");
                } else {
                    assertThat(response.body()).as("%s", operation).contains("have a dry run");
                    assertThat(NODE.changes()).isEmpty();
                }
            }
        }
    }

    @Test
    void forwardsMisspeltApplyToForNodeToResolve() throws Exception {
        send("PUT policies/v/p", "{'pattern':'','definition':{},'apply_to':'quorum_queues'}");

        assertThat(NODE.changes().get(0).body())
                .contains("\"apply_to\":\"quorum_queues\"")
                .doesNotContain("apply-to");
    }

    private HttpResponse<String> send(String request, String body) throws Exception {
        String[] parts = request.split(" ");
        return HTTP.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/" + parts[1]))
                        .header("Authorization", "Basic " + HttpHeaders.encodeBasicAuth("guest", "pw", null))
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .method(parts[0], HttpRequest.BodyPublishers.ofString(Objects.requireNonNullElse(body, "")))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
