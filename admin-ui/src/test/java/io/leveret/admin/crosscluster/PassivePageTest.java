package io.leveret.admin.crosscluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.WithoutBrowserTest;
import io.leveret.model.view.StandbyView;
import java.util.List;
import org.junit.jupiter.api.Test;

class PassivePageTest extends WithoutBrowserTest {
    @Test
    void showsRolesAndTheLagOfEachQueue() throws Exception {
        StandbyView.Link link =
                new StandbyView.Link("rabbit1", "terminated", 90_000L, null, 7, "cannot connect to <b>", null, null);
        List<StandbyView.Copy> queues = List.of(
                new StandbyView.Copy("quick", 300L, 1_204L, 0L, null),
                new StandbyView.Copy("late", null, null, null, "not complete"));
        StandbyView passive = new StandbyView("shop", "passive", List.of("amqps://site-a"), link, queues);
        NODE.shows("/standby", List.of(passive.withoutQueues(), new StandbyView("/", "active", List.of(), null, null)));
        NODE.shows("/standby/shop", passive);
        logIn("guest", "pw");

        assertThat(get("/passive").body())
                .contains("passive, failing", "cannot connect to &lt;b&gt;", "amqps://site-a", ">active<")
                .containsSubsequence("Queues of virtual host shop", "late", "not complete", "quick", "0.3 s", "1,204");
    }

    @Test
    void showsFollowersAndWarnsOfTwoActiveClusters() throws Exception {
        StandbyView active = new StandbyView("shop", "active", List.of(), null, null);
        StandbyView.Follower follower = new StandbyView.Follower("<site-b>", "running", 300L, 700, null);
        NODE.shows("/standby", List.of(active.with(List.of(follower), "vhost 'shop' is active both here and there")));
        logIn("guest", "pw");

        assertThat(get("/passive").body())
                .contains("active in both clusters", "is active both here and there")
                .containsSubsequence(
                        "Followers of virtual host shop", "&lt;site-b&gt;", "running", "0.3 s", "0.7 s ago");
        assertThat(get("/replication").body()).as("the former address").contains("<h1>Passive cluster", "site-b");
    }
}
