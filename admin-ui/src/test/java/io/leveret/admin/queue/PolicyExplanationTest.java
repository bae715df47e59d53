package io.leveret.admin.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.PageClient;
import io.leveret.model.view.PolicyReport;
import java.util.List;
import org.junit.jupiter.api.Test;

class PolicyExplanationTest extends AdminTest {
    @Test
    void queuePageLinksSourcesAndSkippedPolicies() throws Exception {
        NODE.shows(
                "/queues/%2F/orders.new/policies",
                new PolicyReport(
                        List.of(new PolicyReport.Setting("max-length", 5, "operator policy", "cap", "")),
                        List.of(new PolicyReport.Match("<b>", "policy", 0, false, "its apply-to is exchanges"))));

        assertThat(PageClient.loggedIn(port, "guest", "pw")
                        .get("/queues/%2F/orders.new")
                        .body())
                .contains(">operator policy cap</a>", ">policy &lt;b&gt;</a> matches", "its apply-to is exchanges");
    }
}
