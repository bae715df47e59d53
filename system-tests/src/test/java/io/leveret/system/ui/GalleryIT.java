package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Takes pictures of every page of a busy cluster at three widths, light and dark. */
@Tag("gallery")
class GalleryIT {
    private static final List<Integer> WIDTHS = List.of(390, 820, 1400);

    private final List<String> tooWide = new ArrayList<>();

    @Test
    void everyPageFitsAPhoneATabletAndADesk() throws Exception {
        ScheduledExecutorService shop = Executors.newSingleThreadScheduledExecutor();
        try (Cluster cluster = Cluster.start("gallery", 3);
                Operator operator = new Operator(cluster)) {
            String definitions = Files.readString(Path.of("src/test/resources/gallery.json"));
            assertThat(cluster.api("POST", "/api/definitions", definitions).status())
                    .isLessThan(300);
            try (Connection connection = cluster.connect(1)) {
                trade(connection, shop);
                take(operator, "login", "/login");
                operator.logsIn();
                takeAll(operator);
            }
            cluster.kill(3);
            operator.reads("#health", "2 of 3");
            take(operator, "node-down", "/");
            cluster.kill(2);
            operator.reads("main", "force_boot");
            take(operator, "no-majority", "/");
        } finally {
            shop.shutdownNow();
        }
        assertThat(tooWide).as("pages that scroll sideways").isEmpty();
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
        take(operator, "queue", "/queues/%2F/orders.new");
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
        operator.enters("Name", "audit");
        operator.enters("Pattern", "^audit$");
        operator.clicks("Two replicas");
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

    /** Orders come in, and a few of them fail, so that lists and charts have something to show. */
    private static void trade(Connection connection, ScheduledExecutorService shop) throws IOException {
        Channel channel = connection.createChannel();
        channel.basicQos(50);
        channel.basicConsume(
                "orders.new",
                false,
                (tag, order) -> {
                    long number = order.getEnvelope().getDeliveryTag();
                    if (number % 100 == 0) {
                        channel.basicReject(number, false);
                    } else {
                        channel.basicAck(number, false);
                    }
                },
                tag -> {});
        channel.confirmSelect();
        shop.scheduleWithFixedDelay(
                () -> {
                    String order = "{\"order\": " + channel.getNextPublishSeqNo() + "}";
                    try {
                        channel.basicPublish(
                                "shop",
                                "order.new",
                                MessageProperties.PERSISTENT_TEXT_PLAIN,
                                order.getBytes(StandardCharsets.UTF_8));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                0,
                50,
                TimeUnit.MILLISECONDS);
    }
}
