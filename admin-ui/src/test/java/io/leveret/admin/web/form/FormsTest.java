package io.leveret.admin.web.form;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.PageClient;
import io.leveret.admin.fixture.Samples;
import io.leveret.model.view.PermissionView;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Arguments, properties of messages, edited users and deleted exchanges, without a browser. */
class FormsTest extends AdminTest {
    private PageClient client;

    @BeforeEach
    void logIn() throws Exception {
        client = PageClient.loggedIn(port, "guest");
    }

    /** The page after the redirect of a form. */
    private String send(String path, String fields) throws Exception {
        String to = client.post(path, fields).headers().firstValue("location").orElseThrow();
        return client.get(to.replaceFirst("^http://[^/]+", "")).body();
    }

    private static String sent() {
        assertThat(NODE.changes()).hasSize(1);
        return NODE.changes().get(0).body();
    }

    @Test
    void aHintAddsARowAndKeepsWhatWasTyped() throws Exception {
        assertThat(send("/queues", "in=v1&name=jobs&durable=false&key1=own&value1=7&add=x-message-ttl"))
                .contains("value=\"jobs\"", "name=\"key1\" value=\"own\"", "name=\"key2\" value=\"x-message-ttl\"")
                .contains("selected=\"selected\">Transient", "selected=\"selected\">v1", "Milliseconds that a message");
        assertThat(send("/exchanges", "in=/&name=x&key1=first&key2=second&remove=1"))
                .contains("name=\"key1\" value=\"second\"")
                .doesNotContain("value=\"first\"");
        assertThat(NODE.changes()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "/queues,x-max-length,5",
        "/queues,x-max-priority,5",
        "/queues,x-delivery-limit,5",
        "/queues,x-quorum-initial-group-size,5",
        "/queues,x-own,\"5\"",
        "/exchanges,alternate-exchange,\"5\""
    })
    void argumentsHaveTheirTypes(String path, String key, String json) throws Exception {
        client.post(path, "in=/&name=x&key1=" + key + "&value1=5&key3=own&value3=true&type3=Boolean");
        assertThat(sent()).contains("\"" + key + "\":" + json, "\"own\":true");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "/queues; key1=x-expires&value1=soon; soon; is not a number",
                "/queues; key1=twin&key2=twin; twin; is given twice",
                "/exchanges; value1=orphan; ''; but no key",
                "/queue; do=publish&headers=a:1; a:1; headers cannot be read",
                "/queue; do=publish&priority=256; 256; from 0 to 255",
                "/queue; do=bind&source=x&arguments=any; any; arguments cannot be read",
                "/exchange; do=publish&expiration=5s; 5s; Expiration is a whole number",
                "/exchange; do=bind&destination=x&arguments=any; any; arguments cannot be read"
            })
    void whatCannotBeReadIsRefusedAndStaysInItsField(String path, String fields, String value, String sentence)
            throws Exception {
        String name = path.equals("/queue") ? "plain" : "amq.topic";
        assertThat(send(path, "in=/&name=" + name + "&" + fields))
                .contains(sentence)
                .containsPattern("value=\"" + value + "\"[^>]*aria-invalid=\"true\"");
        assertThat(NODE.changes()).isEmpty();
    }

    @Test
    void aMessageHasThePropertiesThatAreFilledIn() throws Exception {
        client.post(
                "/queue",
                "in=/&name=plain&do=publish&content_type=a/b&reply_to=r&correlation_id=7&priority=3&expiration=60&type=");
        assertThat(sent())
                .contains(
                        "\"content_type\":\"a/b\",\"reply_to\":\"r\",\"correlation_id\":\"7\"",
                        "\"priority\":3,\"expiration\":\"60\"}");
    }

    @Test
    void aUserLosesATagOnlyInAFormThatShowedIt() throws Exception {
        NODE.shows("/users/app", Samples.user("app", "monitoring", "impersonator"));
        NODE.shows("/permissions", List.of(new PermissionView("app", "v1", "^mine", "", "")));
        assertThat(client.get("/users?edit=app").body())
                .contains("value=\"monitoring\" checked", "value=\"impersonator\" checked", "name=\"edited\"")
                .contains("name=\"configure\" value=\"^mine\"", "name=\"write\" value=\"\"")
                .doesNotContain("value=\"administrator\" checked");

        client.post("/users", "do=save&name=app&edited=true&tag=impersonator&tag=monitoring");
        assertThat(sent()).containsSubsequence("monitoring", "impersonator");

        NODE.forget();
        client.post("/users", "do=save&name=app&password=another");
        assertThat(sent()).contains("monitoring", "impersonator");

        NODE.forget();
        client.post("/users", "do=save&name=app&edited=true&tag=impersonator&more-tags=billing");
        assertThat(sent()).contains("impersonator", "billing").doesNotContain("monitoring");
    }

    @Test
    void anExchangeIsDeletedWithNoMoreBindingsThanWereShown() throws Exception {
        NODE.shows("/exchanges/%2F/shop", Samples.exchange("shop", "topic"));
        NODE.shows("/exchanges/%2F/shop/bindings/source", List.of(Samples.binding("shop", "plain", "eu.#")));
        NODE.shows("/exchanges/%2F/shop/bindings/destination", List.of());
        NODE.on("DELETE /exchanges/%2F/shop", request -> FakeNode.empty(204));

        assertThat(send("/exchange/delete", "in=/&name=shop&seen=0"))
                .contains("added in the meantime", "eu.#", "Delete exchange and 1 binding");
        assertThat(NODE.changes()).isEmpty();
        assertThat(send("/exchange/delete", "in=/&name=shop&seen=1")).contains("is deleted, with 1 binding.");
    }
}
