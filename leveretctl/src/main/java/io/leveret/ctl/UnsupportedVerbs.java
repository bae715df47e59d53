package io.leveret.ctl;

import java.util.ArrayList;
import java.util.List;

/**
 * Commands of RabbitMQ that a Leveret node cannot carry out. They fail with status 69 and say why, and what to use
 * instead, so that nobody searches for a mistake in their script.
 */
final class UnsupportedVerbs {
    private static final String ERLANG = "Leveret runs on Java, not on Erlang";
    private static final String QUORUM = "Leveret has no quorum queues and streams, only mirrored queues";
    private static final String LOG = "A node writes its log to standard output. Read it where that goes, such as"
            + " 'docker logs', journalctl, or .leveret/NODE/node.log";
    private static final String LISTENERS =
            "'drain' refuses new clients, closes the connections of the others and hands the queues to mirrors. 'revive' ends that";
    private static final String SECRETS =
            "Leveret does not encrypt single settings. Put the secret into a file, and its"
                    + " path into LEVERET_SECRET_FILE";

    private UnsupportedVerbs() {}

    static List<Verb> all() {
        List<Verb> verbs = new ArrayList<>();
        add(verbs, ERLANG, "eval", "eval_file", "exec", "remote_shell", "observer", "maybe_stuck");
        add(
                verbs,
                ERLANG + ". 'jcmd' and 'jstack' show its threads and its arguments",
                "runtime_thread_stats",
                "command_line_arguments");
        add(verbs, QUORUM, "add_member", "delete_member", "grow", "shrink", "peek", "reclaim_quorum_memory");
        add(verbs, QUORUM, "quorum_status", "stream_status");
        add(verbs, "A node learns the members from the Raft leader, which calls it", "update_cluster_nodes");
        add(verbs, LOG, "log_tail", "log_tail_stream");
        add(verbs, "This command does not rotate logs anymore [deprecated]", "rotate_logs");
        add(verbs, "The log level of a node cannot change while it runs", "set_log_level");
        add(verbs, LISTENERS, "suspend_listeners", "resume_listeners");
        add(verbs, SECRETS, "encode", "decode", "list_ciphers", "list_hashes");
        add(
                verbs,
                "A node does not show its environment, which may have passwords. 'environment' shows its limits",
                "os_env");
        add(verbs, "Leveret has no database with tables", "schema_info");
        add(verbs, "Events are messages here: bind a queue to the exchange amq.rabbitmq.event", "consume_event_stream");
        add(verbs, "Attempts to log in are always counted by source", "disable_auth_attempt_source_tracking");
        add(
                verbs,
                "A node has the resolver and the network interfaces of its machine. Use 'getent hosts' and 'ip address'"
                        + " there",
                "resolver_info",
                "list_network_interfaces");
        add(
                verbs,
                "The command line reads the secret of the cluster from LEVERET_SECRET_FILE or LEVERET_SECRET",
                "erlang_cookie_sources",
                "erlang_cookie_hash");
        add(verbs, "Leveret has no plugin folders, because its plugins are part of it", "directories");
        return List.copyOf(verbs);
    }

    private static void add(List<Verb> verbs, String reason, String... names) {
        for (String name : names) {
            verbs.add(new Verb(
                    name,
                    "Not supported",
                    reason,
                    "",
                    List.of(Verb.ANY_OPTION),
                    0,
                    Verb.ANY_NUMBER,
                    call -> refuse(reason)));
        }
    }

    private static void refuse(String reason) {
        throw CtlFailure.error(CtlFailure.UNAVAILABLE, reason);
    }
}
