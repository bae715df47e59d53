package io.leveret.node.control.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.control.ControlRoutes;
import java.util.List;
import org.junit.jupiter.api.Test;

class RouteAuditorTest {
    private final List<String> routes = ControlRoutes.names();

    @Test
    void everyRouteThatMayChangeSomethingHasALine() {
        assertThat(AuditedRoute.loadAll().keySet())
                .containsExactlyInAnyOrderElementsOf(
                        routes.stream().filter(each -> !each.startsWith("GET ")).toList());
    }

    @Test
    void everyStateCanBeRead() {
        assertThat(AuditedRoute.loadAll().values())
                .filteredOn(each -> !each.state().isEmpty() && !each.state().equals(AuditedRoute.BODY))
                .isNotEmpty()
                .allSatisfy(each -> assertThat(routes).contains("GET " + each.state()));
    }
}
