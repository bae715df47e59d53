package io.leveret.ctl.client;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Describes the missing object of an HTTP 404, whose reason is often just RabbitMQ's "Not Found". Deterministic. */
final class NotFoundMessages {
    /** Vhost-scoped object kinds, keyed by the first path segment. The vhost and name follow that segment. */
    private static final Map<String, String> VHOST_KINDS = Map.of(
            "queues", "queue", "exchanges", "exchange", "policies", "policy", "operator-policies", "operator policy");
    /** Cluster-wide object kinds, keyed by the first path segment. The name follows that segment. */
    private static final Map<String, String> GLOBAL_KINDS =
            Map.of("vhosts", "vhost", "users", "user", "nodes", "node", "connections", "connection");

    private NotFoundMessages() {}

    /** Names the object that was not found. {@code path} is the encoded request path without {@code /control}. */
    static String describe(String path, String reason) {
        List<String> segments = Stream.of(path.replaceFirst("\\?.*", "").split("/"))
                .skip(1)
                .map(segment -> URLDecoder.decode(segment, StandardCharsets.UTF_8))
                .toList();
        boolean isVhostMissing = reason.equals("vhost_not_found");
        if (!isVhostMissing && !reason.equals("Not Found") && !reason.isEmpty()) {
            return reason;
        }
        if (segments.size() > 1) {
            String kind = segments.get(0);
            if (VHOST_KINDS.containsKey(kind)) {
                return isVhostMissing || segments.size() == 2
                        ? "vhost '" + segments.get(1) + "' not found"
                        : VHOST_KINDS.get(kind) + " '" + segments.get(2) + "' not found in vhost '" + segments.get(1)
                                + "'";
            } else if (GLOBAL_KINDS.containsKey(kind) && !isVhostMissing) {
                return GLOBAL_KINDS.get(kind) + " '" + segments.get(1) + "' not found";
            }
        }
        return (isVhostMissing ? "vhost" : "object") + " not found (HTTP 404 for " + path + ")";
    }
}
