package io.leveret.ctl.verb;

import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Verb;
import java.util.ArrayList;
import java.util.List;

/**
 * RabbitMQ commands that Leveret does not support. They exit with status 69 and print the reason and an alternative, so
 * that users do not search for a bug in their script.
 */
final class UnsupportedVerbs {
    private static final String ERLANG_REASON = "Leveret runs on Java, not on Erlang";

    private static final String SECRETS_REASON = "Leveret does not read encrypted Erlang terms."
            + " Put the secret into a file, and name that in a variable such as" + " RABBITMQ_DEFAULT_PASS_FILE";

    private UnsupportedVerbs() {}

    static List<Verb> all() {
        List<Verb> verbs = new ArrayList<>();
        add(verbs, ERLANG_REASON, "exec", "remote_shell");
        add(verbs, SECRETS_REASON, "encode", "decode");
        add(verbs, "No queue has a Raft log that holds memory", "reclaim_quorum_memory");
        add(verbs, "Leveret has no streams", "stream_status", "coordinator_status");
        add(verbs, "Leveret has no Khepri. Use 'force_boot'", "force_standalone_khepri_boot");
        add(
                verbs,
                "Free disk space is always monitored. 'set_disk_free_limit' lowers the limit",
                "deactivate_free_disk_space_monitoring");
        add(
                verbs,
                "Leveret keeps mirrored queues, and this would delete all their mirrors. Change each policy with 'set_policy'",
                "remove_classic_queue_mirroring_from_policies");
        add(verbs, "Leveret has no Mnesia tables. 'export_definitions' shows what is declared", "schema_info");
        verbs.add(emptyAlgorithmListVerb("list_ciphers", "ciphers"));
        verbs.add(emptyAlgorithmListVerb("list_hashes", "hash algorithms"));
        return List.copyOf(verbs);
    }

    /** Creates a command that lists the algorithms of {@code encode} and {@code decode}. The list is empty. */
    private static Verb emptyAlgorithmListVerb(String name, String kind) {
        String summary = "Lists the " + kind + " of 'encode' and 'decode': there are none";
        return Verb.of(name, Group.CONFIGURATION, summary, call -> {
            call.printInfo("Listing supported " + kind + " ...");
            call.print("[]");
        });
    }

    private static void add(List<Verb> verbs, String reason, String... names) {
        for (String name : names) {
            verbs.add(Verb.of(name, Group.UNSUPPORTED, reason, call -> refuse(reason))
                    .withArguments("", 0, Verb.ANY_NUMBER));
        }
    }

    private static void refuse(String reason) {
        throw CtlException.error(CtlException.UNAVAILABLE, reason);
    }
}
