package io.leveret.admin.vhost;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.PageClient;
import java.util.List;
import org.junit.jupiter.api.Test;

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
