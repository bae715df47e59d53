package io.leveret.admin.overview;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ListQuery;
import io.leveret.admin.web.api.SampleWindows;
import io.leveret.admin.web.text.Json;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.Tag;
import io.leveret.model.view.OverviewView;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.web.bind.annotation.GetMapping;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Serves /api/overview and /api/extensions. */
@Api
class OverviewApi {
    /** Fields that require the monitoring tag. */
    private static final List<String> MONITORING_ONLY_FIELDS = List.of("node", "listeners", "contexts");

    private final BrokerQueries queries;
    private final String localNode;

    OverviewApi(BrokerQueries queries, @Value("${leveret.own-node:}") String localNode) {
        this.localNode = localNode;
        this.queries = queries;
    }

    @GetMapping("/overview")
    Object overview(HttpServletRequest request, SignedInUser user) {
        Call<OverviewView> call = SampleWindows.of(request, ClusterOperations.OVERVIEW.at());
        ObjectNode overview = (ObjectNode) Json.toTree(queries.get(call));
        // Report the local node, because monitoring tools expect the node on the host that they queried.
        if (!localNode.isEmpty()) {
            overview.put("node", localNode);
        }
        substituteAdminPort(overview, request);
        if (!user.has(Tag.MONITORING)) {
            MONITORING_ONLY_FIELDS.forEach(overview::remove);
        }
        return ListQuery.selectColumns(request, overview);
    }

    /** Reports this server's port as the HTTP port, instead of the nodes' internal control API ports. */
    private static void substituteAdminPort(ObjectNode overview, HttpServletRequest request) {
        int port = request.getLocalPort();
        for (JsonNode element : overview.path("listeners")) {
            if (element.path("protocol").asString("").equals("http") && element instanceof ObjectNode listener) {
                listener.put("ip_address", "::").put("port", port);
            }
        }
        overview.putArray("contexts")
                .addObject()
                .put("node", overview.path("node").asString(""))
                .put("description", "Leveret Management")
                .put("path", request.getContextPath().isEmpty() ? "/" : request.getContextPath())
                .put("port", String.valueOf(port));
    }

    /** Lists RabbitMQ's UI extensions. Clients expect this entry, which RabbitMQ has even without extra plugins. */
    @GetMapping("/extensions")
    Object extensions() {
        return List.of(Map.of("javascript", "dispatcher.js"));
    }
}
