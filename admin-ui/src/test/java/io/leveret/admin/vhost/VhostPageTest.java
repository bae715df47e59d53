package io.leveret.admin.vhost;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.PageClient;
import io.leveret.admin.fixture.Samples;
import io.leveret.admin.web.text.Json;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** The page of one vhost. */
class VhostPageTest extends AdminTest {
    @Test
    void anAdministratorSeesPermissionsAndLimits() throws Exception {
        PageClient guest = PageClient.loggedIn(port, "guest");

        assertThat(guest.get("/vhosts").body()).contains("href=\"/vhosts/%2F\"");
        assertThat(guest.get("/vhosts/%2F").body()).contains("^conf", "topics of amq.topic", "3 of 3", "2, no limit");
        assertThat(guest.get("/vhosts/v1").body()).contains("No user can use this virtual host");
        assertThat(guest.get("/vhosts/gone").body()).contains("There is no virtual host “gone”");
    }

    @Test
    void othersSeeOnlyTheLimitsOfTheirOwnVhosts() throws Exception {
        PageClient monitor = PageClient.loggedIn(port, "mon");

        assertThat(monitor.get("/vhosts").body()).contains(">v1<").doesNotContain("/vhosts/v1");
        assertThat(monitor.get("/vhosts/%2F").body()).contains("3 of 3").doesNotContain("^conf", "Set limit");
    }

    @Test
    void aProtectedVhostIsNotOfferedForDeletionAndLosesItsProtectionOnlyAfterAConfirmation() throws Exception {
        String path = "/vhosts/v1/deletion/protection";
        NODE.on("POST " + path, request -> FakeNode.empty(204)).on("DELETE " + path, request -> FakeNode.empty(204));
        PageClient guest = PageClient.loggedIn(port, "guest");
        assertThat(guest.get("/vhosts/v1").body()).contains("Protect from deletion");
        guest.post("/vhosts", "from=vhost&name=v1&do=protect");

        ObjectNode vhost = (ObjectNode) Json.toTree(Samples.vhost("v1"));
        vhost.withObjectProperty("metadata").put("protected_from_deletion", true);
        NODE.shows("/vhosts/v1", vhost).shows("/vhosts", List.of(vhost));
        clearCaches();
        assertThat(guest.get("/vhosts/v1").body()).contains("cannot be deleted", "Remove protection");
        assertThat(guest.get("/vhosts").body())
                .contains(", protected from deletion", "<select id=\"d-name\" name=\"name\"></select>");
        assertThat(guest.post("/vhosts", "from=vhost&name=v1&do=unprotect").body())
                .contains("Remove the deletion protection of v1?");
        assertThat(NODE.changes()).map(FakeNode.Received::method).containsExactly("POST");
        guest.post("/vhosts", "from=vhost&name=v1&do=unprotect&confirmed=yes");
        assertThat(NODE.changes()).map(FakeNode.Received::method).containsExactly("POST", "DELETE");
    }

    @Test
    void aProtectedUserIsNotOfferedForDeletion() throws Exception {
        NODE.shows("/users", List.of(Samples.user("system", "protected")));
        assertThat(PageClient.loggedIn(port, "guest").get("/users").body())
                .contains("only with the CLI")
                .doesNotContain("value=\"delete\"");
    }

    @Test
    void itsFormsLeadBackToIt() throws Exception {
        List<String> changes = List.of("PUT /permissions/v1/mon", "PUT /vhost-limits/v1/max-queues");
        changes.forEach(change -> NODE.on(change, request -> FakeNode.empty(204)));
        PageClient guest = PageClient.loggedIn(port, "guest");

        assertThat(List.of(
                        guest.post("/users", "from=vhost&in=v1&name=mon&do=permit&read=.*"),
                        guest.post("/limits", "from=vhost&kind=vhost&owner=v1&limit=max-queues&value=5&do=set")))
                .allSatisfy(answer ->
                        assertThat(answer.headers().firstValue("location")).hasValue("/vhosts/v1"));
        assertThat(NODE.changes()).map(one -> one.method() + " " + one.target()).isEqualTo(changes);
    }
}
