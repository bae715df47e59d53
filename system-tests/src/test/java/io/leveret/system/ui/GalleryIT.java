package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Leaders;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Takes pictures of every page of a busy cluster, and of its incidents, at three widths, light and dark. */
@Tag("gallery")
class GalleryIT {
    private static final List<Integer> WIDTHS = List.of(390, 820, 1400);

    private final List<String> tooWide = new ArrayList<>();

    @Test
    void everyPageFitsAPhoneATabletAndADesk() throws Exception {
        try (Cluster cluster = Cluster.start("gallery", 3);
                Operator operator = new Operator(cluster);
                Shop shop = new Shop(cluster)) {
            shop.open();
            take(operator, "login", "/login");
            operator.logsIn();
            takeAll(operator);
            shop.causeFlowProblems();
            takeFlowProblems(operator);
            takeOutages(operator, cluster);
        }
        assertThat(tooWide).as("pages that scroll sideways").isEmpty();
    }

    private void takeFlowProblems(Operator operator) throws IOException {
        operator.opens("/");
        operator.reads("#problems", "mail.transactional", "mail.newsletter", "invoices.render");
        take(operator, "flow-problems", "/");
        take(operator, "queues-problems", "/queues");
        take(operator, "queue", "/queues/%2F/mail.transactional?span=1+minute");
    }

    private void takeOutages(Operator operator, Cluster cluster) throws Exception {
        Leaders.ensureOn(cluster, Shop.BUSIEST_QUEUE, 3);
        cluster.kill(3);
        operator.reads("#health", "2 of 3");
        operator.opens("/queues/%2F/" + Shop.BUSIEST_QUEUE);
        operator.reads("#past", "New leader at");
        take(operator, "node-down", "/");
        take(operator, "queues-node-down", "/queues");
        take(operator, "failover", "/queues/%2F/" + Shop.BUSIEST_QUEUE + "?span=1+minute");
        cluster.kill(2);
        operator.opens("/");
        operator.reads("#problems", "no majority");
        takeOpenPage(operator, "no-majority");
    }

    private void takeAll(Operator operator) throws IOException {
        operator.opens("/policies");
        for (String path : new TreeSet<>(operator.links("nav a"))) {
            if (path.matches("/[a-z-]+")) {
                take(operator, path.substring(1), path);
            }
        }
        for (String kind : List.of("connection", "channel")) {
            operator.opens("/" + kind + "s");
            take(
                    operator,
                    kind,
                    operator.links("main a[href^='/" + kind + "s/']").get(0));
        }
        take(operator, "topology", "/topology");
        take(operator, "exchange", "/exchanges/%2F/shop");
        take(operator, "exchange-delete", "/exchange/delete?in=%2F&name=shop");
        take(operator, "queue-healthy", "/queues/%2F/orders.new");
        take(operator, "tail", "/queue/tail?in=%2F&name=orders.failed");
        take(operator, "messages", "/queue/messages?in=%2F&name=orders.failed");
        take(operator, "moves", "/queue/moves?in=%2F&name=orders.failed");
        take(operator, "vhost", "/vhosts/%2F");
        take(operator, "node", "/nodes/" + Cluster.name(1));
        take(operator, "not-found", "/queues/%2F/orders.gone");
        take(operator, "api", "/api/index.html");
        take(operator, "cli", "/cli/");
        takePolicyWithPreview(operator);
        operator.opens("/policies");
        operator.clicks("Delete");
        operator.reads("main", "Nothing is changed yet.");
        takeOpenPage(operator, "question");
        take(operator, "overview", "/");
    }

    /** Replaces the picture of the empty form, because the README shows this one. */
    private void takePolicyWithPreview(Operator operator) throws IOException {
        operator.opens("/policies");
        operator.unfolds("Add / update a policy");
        operator.enters("Name", "orders");
        operator.enters("Pattern", "^orders\\.");
        operator.enters("Priority", "1");
        operator.clicks("Mirror to all nodes");
        operator.reads("#policy-preview", "to copy");
        takeOpenPage(operator, "policies");
    }

    private void take(Operator operator, String name, String path) throws IOException {
        operator.opens(path);
        assertThat(operator.reads("body", "")).as(path).doesNotContain("no such page", "request failed");
        takeOpenPage(operator, name);
    }

    private void takeOpenPage(Operator operator, String name) throws IOException {
        for (int width : WIDTHS) {
            if (operator.pictures(name, width) > width) {
                tooWide.add(name + " at " + width);
            }
        }
    }
}
