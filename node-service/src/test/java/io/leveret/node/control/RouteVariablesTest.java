package io.leveret.node.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.ControlFixture;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A handler that asks for a variable which its route lacks would answer 500. */
class RouteVariablesTest {
    @Test
    void everyHandlerFindsTheVariablesOfItsRoute(@TempDir Path folder) throws Exception {
        try (ControlFixture node = new ControlFixture(folder)) {
            // The fixture has no process.
            List<String> routes = ControlRoutes.names().stream()
                    .filter(each -> each.contains("{") && !each.contains(" node/process/"))
                    .toList();
            assertThat(routes).hasSizeGreaterThan(100);
            for (String route : routes) {
                for (String object : List.of("vhosts/x", "queues/x/x")) {
                    node.ask("PUT", "/" + object, "{}");
                }
                node.ask("PUT", "/exchanges/x/x", "{\"type\":\"direct\"}");
                node.ask("PUT", "/users/x", "{\"password\":\"x\",\"tags\":\"\"}");
                String[] words = route.replaceAll("\\{\\w+}", "x").split(" ");
                assertThat(node.ask(words[0], "/" + words[1], "{}").status())
                        .as(route)
                        .isLessThan(500);
            }
        }
    }
}
