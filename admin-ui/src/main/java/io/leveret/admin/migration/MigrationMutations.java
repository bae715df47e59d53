package io.leveret.admin.migration;

import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.Mutation;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds the mutations for the steps of a migration. */
final class MigrationMutations {
    static final ControlPath PATH = ControlPath.of("migration");
    static final ControlPath CHECK = ControlPath.of("migration", "check");

    private MigrationMutations() {}

    private static Mutation step(String verb, String method, ControlPath path, @Nullable Object body) {
        return Mutation.action(verb, new Mutation.Subject("migration", "", "migration", null), method, path, body);
    }

    /** Starts a migration. {@code request} has the source URL in "from", and optionally "amqp" addresses. */
    static Mutation start(Map<String, Object> request) {
        return step("start", "POST", PATH, request);
    }

    /** Moves all messages of the queues whose names match {@code pattern}. */
    static Mutation drain(String pattern) {
        return step("drain", "POST", ControlPath.of("migration", "drain"), Map.of("pattern", pattern));
    }

    static Mutation moveBack() {
        return step("back", "POST", ControlPath.of("migration", "back"), Map.of());
    }

    /** Ends the migration. With {@code force}, it ends even if messages or clients remain. */
    static Mutation finish(boolean force, boolean ignoreClients) {
        ControlPath path = ignoreClients ? PATH.with("ignore-clients", "true") : PATH;
        return step("finish", "DELETE", force ? path.with("force", "true") : path, null);
    }
}
