package io.leveret.system.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * What programs see of a cluster with a {@link StoredState}: statuses and fields of the HTTP API, and lines of commands. A
 * later release may add to it, and must keep it.
 */
final class Answers {
    private static final List<String> ROUTES = List.of("""
            overview cluster-name extensions auth whoami nodes nodes/rabbit1@localhost nodes/rabbit1@localhost/memory
            feature-flags definitions definitions/shop vhosts vhosts/shop vhosts/shop/permissions
            vhosts/shop/topic-permissions exchanges exchanges/%2F/events exchanges/%2F/events/bindings/source
            queues/%2F/stored.ha.1 queues/%2F/stored.own.1 queues/%2F/stored.ha.1/bindings queues/%2F/none
            queues?page=1&page_size=3&name=stored queues?columns=name,messages bindings
            bindings/%2F/e/events/q/stored.ha.1 users users/app users/without-permissions users/app/permissions
            permissions topic-permissions user-limits vhost-limits policies policies/%2F/stored operator-policies
            parameters global-parameters/team healthchecks/node health/checks/alarms health/checks/local-alarms
            health/checks/virtual-hosts health/checks/protocol-listener/amqp
            health/checks/node-is-mirror-sync-critical""".split("\\s+"));

    private static final List<String> COMMANDS = List.of(
            "list_users",
            "list_permissions -p shop",
            "list_policies",
            "list_queues name durable arguments policy",
            "authenticate_user app pass",
            "delete_user nobody");

    /** Fields that come and go with the traffic. */
    private static final Pattern PASSING = Pattern.compile("_stats|_details|idle_since|head_message");

    private final Cluster cluster;
    private final Set<String> routes;
    private final Set<String> commands;

    Answers(Cluster cluster) throws Exception {
        this.cluster = cluster;
        this.routes = routes();
        this.commands = commands();
    }

    void expectKept() throws Exception {
        await().untilAsserted(() -> assertThat(lacking(routes, routes())).isEmpty());
        assertThat(lacking(commands, commands())).isEmpty();
    }

    private static List<String> lacking(Set<String> before, Set<String> now) {
        return before.stream().filter(each -> !now.contains(each)).toList();
    }

    private Set<String> routes() throws Exception {
        Set<String> found = new TreeSet<>();
        for (String route : ROUTES) {
            BrokerCluster.Answer answer = cluster.api("GET", "/api/" + route, "");
            addFields(route + " " + answer.status() + " ", answer.json(), found);
        }
        found.removeIf(PASSING.asPredicate());
        return found;
    }

    private static void addFields(String path, JsonNode value, Set<String> found) {
        if (!value.isNull()) {
            found.add(path + ": " + value.getNodeType());
        }
        if (value.isArray()) {
            value.forEach(each -> addFields(path + "[]", each, found));
        }
        // These keys are node names, which change with the queue's leader.
        boolean isByNode = path.endsWith(".if_lost");
        value.properties()
                .forEach(each -> addFields(path + "." + (isByNode ? "*" : each.getKey()), each.getValue(), found));
    }

    private Set<String> commands() throws Exception {
        Set<String> found = new TreeSet<>();
        for (String command : COMMANDS) {
            Cluster.Output output = cluster.ctl(1, command.split(" "));
            (output.out() + output.err())
                    .lines()
                    .forEach(line -> found.add(command + " " + output.code() + " " + line));
        }
        return found;
    }
}
