package io.leveret.admin.web.page;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.web.util.UriUtils;

/** Identifies an object that was requested but does not exist. The vhost is empty for a cluster-wide object. */
record NotFoundObject(Kind kind, String vhost, String name) {
    private static final String DELETED_HINT = "Check the spelling. It may also have been deleted.";
    private static final String CLOSED_HINT = "It has probably been closed. A client that reconnects gets a new name.";

    /** The object types, keyed by the first segment of their control API path. */
    private static final Map<String, Kind> KINDS = Map.of(
            "queues",
                    new Kind(
                            "queue",
                            true,
                            "/queues",
                            "Check the spelling. A client may also have deleted it, or it has expired or ended with its client."),
            "exchanges", new Kind("exchange", true, "/exchanges", DELETED_HINT),
            "policies", new Kind("policy", true, "/policies", DELETED_HINT),
            "operator-policies", new Kind("operator policy", true, "/operator-policies", DELETED_HINT),
            "connections", new Kind("connection", false, "/connections", CLOSED_HINT),
            "channels", new Kind("channel", false, "/channels", CLOSED_HINT),
            "users", new Kind("user", false, "/users", DELETED_HINT),
            "vhosts", new Kind("virtual host", false, "/vhosts", DELETED_HINT),
            "nodes", new Kind("node", false, "/cluster", "The name of a node includes its host: rabbit@host."));

    /** An object type, with its list page and the most likely reason why such an object is missing. */
    record Kind(String word, boolean isInVhost, String list, String likelyCause) {}

    /** Parses a control API path. Returns null if it does not identify an object. */
    static @Nullable NotFoundObject fromPath(String path) {
        List<String> segments = Stream.of(path.substring("/control/".length()).split("/", -1))
                .map(segment -> UriUtils.decode(segment, StandardCharsets.UTF_8))
                .toList();
        Kind kind = KINDS.get(segments.get(0));
        if (kind == null || segments.size() < (kind.isInVhost() ? 3 : 2)) {
            return null;
        }
        return kind.isInVhost()
                ? new NotFoundObject(kind, segments.get(1), segments.get(2))
                : new NotFoundObject(kind, "", segments.get(1));
    }

    String title() {
        return "There is no " + kind.word() + " “" + name + "”"
                + (kind.isInVhost() ? " in the virtual host " + vhost : "");
    }

    /** Explains why the object is missing. The history of cluster-wide objects is restricted, so it is not used. */
    String explanation(DeletionLog deletions) {
        return kind.isInVhost()
                ? deletions.lastDeletion(kind.word(), vhost, name).orElse(kind.likelyCause())
                : kind.likelyCause();
    }
}
