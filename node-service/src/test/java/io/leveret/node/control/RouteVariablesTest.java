package io.leveret.node.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.server.ControlFixture;
import io.leveret.node.server.ControlRoutes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A handler that asks for a variable which its route lacks would answer 500. */
class RouteVariablesTest {
    @Test
    void everyHandlerFindsTheVariablesOfItsRoute(@TempDir Path directory) throws Exception {
        try (ControlFixture node = new ControlFixture(directory)) {
            // The fixture has no process.
            List<String> routes = ControlRoutes.names().stream()
                    .filter(each -> each.contains("{") && !each.contains(" node/process/"))
                    .toList();
            assertThat(routes).hasSizeGreaterThan(100);
            createObjects(node);
            List<String> failed = new ArrayList<>();
            for (String route : routes) {
                String[] words = route.replace("{kind}/", "q/")
                        .replaceAll("\\{\\w+}", "x")
                        .split(" ");
                int status = node.ask(words[0], "/" + words[1], "{}").status();
                if (status == 500) {
                    failed.add(route);
                } else if (status < 300 && words[0].equals("DELETE")) {
                    createObjects(node);
                }
            }
            assertThat(failed).isEmpty();
        }
    }

    private static void createObjects(ControlFixture node) {
        node.ask("PUT", "/vhosts/x", "{}");
        node.ask("PUT", "/queues/x/x", "{}");
        node.ask("PUT", "/exchanges/x/x", "{\"type\":\"direct\"}");
        node.ask("PUT", "/users/x", "{\"password\":\"x\",\"tags\":\"\"}");
    }
}
