package io.leveret.admin.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.PageClient;
import io.leveret.model.view.FeatureView;
import io.leveret.model.view.MaintenanceView;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The states of maintenance and feature flags that a healthy cluster does not show. */
class NodePagesTest extends AdminTest {
    private PageClient browser;

    @BeforeEach
    void logIn() throws Exception {
        browser = PageClient.loggedIn(port, "guest");
    }

    @Test
    void theLastNodeInServiceIsDrainedOnlyAfterAWarning() throws Exception {
        NODE.shows("/maintenance", Map.of("rabbit1@localhost", new MaintenanceView(false, 12, 1, 0, List.of("alone"))));

        assertThat(browser.get("/maintenance?drain=rabbit1%40localhost").body())
                .contains(
                        "closes 12 connections and moves 1 leader.",
                        "is stopped: alone.",
                        "No other node is in service");
        assertThat(NODE.changes()).isEmpty();
    }

    @Test
    void aFlagThatCannotBeEnabledSaysWhy() throws Exception {
        NODE.on("PUT /feature-flags/new/enable", request -> FakeNode.refused(400, "bad_request", "rabbit3 is too old"));
        NODE.shows("/feature-flags", List.of(new FeatureView("new", "", "", "disabled", "stable", "leveret")));

        browser.post("/feature-flags", "name=new");

        assertThat(browser.get("/feature-flags").body()).contains("rabbit3 is too old.", "value=\"new\">Enable");
    }
}
