package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deletes objects and applies files in a real browser. The screenshots are in {@code target/screenshots}. */
@Tag("browser")
@OnSharedCluster
class PreviewPagesIT {
    private static final String VHOST = "previews";
    private static final String USER = "previews-app";
    private static final String POLICY = """
            {"pattern":"^jobs","apply-to":"queues","definition":{"dead-letter-exchange":"failures","max-length":%d}}""";
    private static final int PHONE = 390;
    private static final int DESKTOP = 1400;

    private static Cluster cluster;
    private static Operator operator;

    private Connection connection;
    private Channel channel;

    @BeforeAll
    static void logIn() throws Exception {
        cluster = Cluster.shared();
        operator = new Operator(cluster);
        operator.logsIn();
    }

    @AfterAll
    static void quit() {
        if (operator != null) {
            operator.close();
        }
    }

    @BeforeEach
    void createQueuesWithADeadLetterExchange() throws Exception {
        put("/api/vhosts/" + VHOST, "{}");
        put("/api/users/" + USER, "{\"password\":\"pw\",\"tags\":\"management\"}");
        for (String user : List.of("guest", USER)) {
            put("/api/permissions/" + VHOST + "/" + user, "{\"configure\":\".*\",\"write\":\".*\",\"read\":\".*\"}");
        }
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(cluster.host(1));
        factory.setPort(cluster.amqpPort(1));
        factory.setVirtualHost(VHOST);
        factory.setAutomaticRecoveryEnabled(false);
        connection = factory.newConnection();
        channel = connection.createChannel();
        channel.exchangeDeclare("failures", "fanout", true);
        for (String queue : List.of("failed", "jobs.a", "jobs.b")) {
            channel.queueDeclare(queue, true, false, false, Map.of());
        }
        channel.queueBind("failed", "failures", "");
        put("/api/policies/" + VHOST + "/jobs", POLICY.formatted(1_000));
    }

    @AfterEach
    void deleteVhost() throws Exception {
        connection.abort();
        cluster.api("DELETE", "/api/vhosts/" + VHOST, "");
        cluster.api("DELETE", "/api/users/" + USER, "");
    }

    @Test
    void everyDeletionThatCutsOffDeadLettersSaysSo() throws Exception {
        String lost = "[data-behaviour=dead_letters_lost]";
        channel.confirmSelect();
        channel.basicPublish("failures", "", null, new byte[1]);
        channel.waitForConfirmsOrDie(60_000);

        operator.opens("/queues/" + VHOST + "/failed");
        operator.unfolds("Purge, delete");
        operator.clicks("Delete queue…");
        operator.reads(lost, "jobs.a", "jobs.b");
        operator.reads("[data-behaviour=messages_deleted]", "Loses messages");
        takePictures("delete-queue");

        operator.opens("/exchanges/" + VHOST + "/failures");
        operator.clicks("Unbind");
        operator.reads(lost, "jobs.a", "jobs.b");
        takePictures("delete-binding");

        operator.opens("/exchanges/" + VHOST + "/failures");
        operator.clicks("Delete this exchange…");
        operator.reads(lost, "Loses messages", "jobs.a", "jobs.b");
        takePictures("delete-exchange");
        channel.queueDeclare("jobs.c", true, false, false, Map.of());
        operator.clicks("Delete exchange and 1 binding");
        operator.reads("main", "The effects have changed", "jobs.c");
        operator.clicks("Delete exchange and 1 binding");
        operator.reads("main", "is deleted, with 1 binding");
    }

    @Test
    void deletingAUserOrVhostShowsWhoLosesAccess() throws Exception {
        operator.opens("/users");
        operator.clicks("form:has([value=" + USER + "]):has([value=delete])", "Delete");
        operator.reads("[data-behaviour=login_lost]", "Disrupts clients", USER);
        takePictures("delete-user");

        operator.opens("/vhosts");
        operator.unfolds("Delete a virtual host");
        operator.runScript("document.getElementById('d-name').value = arguments[0]", VHOST);
        operator.clicks("Delete virtual host…");
        operator.reads("[data-behaviour=vhost_deleted]", VHOST);
        takePictures("delete-vhost");
        operator.enters("Type " + VHOST + " to confirm", VHOST);
        operator.clicks("Delete virtual host");
        operator.reads("main", "Virtual host " + VHOST + " is deleted");
    }

    @Test
    void anOutdatedPlanStaysVisibleAndIsPlannedAgainWithoutAnotherUpload(@TempDir Path directory) throws Exception {
        operator.opens("/definitions");
        operator.unfolds("Prune what the file lacks");
        operator.runScript("document.querySelector('[name=prune][value=policies]').checked = true");
        takePictures("definitions-upload");
        upload(directory, """
                {"policies":[{"name":"cap","pattern":"^jobs","definition":{"max-length":9,"overflow":"reject-publish"}}],
                 "queues":[{"name":"audit","durable":true}]}""");
        operator.reads("[data-behaviour=dead_letters_lost]", "jobs.a");
        operator.reads("#upload", "2 to create, 0 to update, 1 to remove");
        takePictures("definitions-plan");

        put("/api/policies/" + VHOST + "/jobs", POLICY.formatted(500));
        operator.clicks("Apply this plan");
        operator.reads("#upload", "could not be applied");
        operator.runScript("return fetch(location.href, {headers: {'Leveret-Fragment': '*'}}).then(r => r.status)");
        operator.reloads();
        operator.reads("#upload", "could not be applied");
        takePictures("definitions-outdated");

        operator.clicks("Plan again");
        operator.clicks("Apply this plan");
        operator.reads("#upload", "Applied: 2 created, 0 updated, 1 removed.");
        takePictures("definitions-applied");
        assertThat(cluster.get("/api/policies/" + VHOST).findValuesAsString("name"))
                .containsExactly("cap");
        operator.clicks("Close");
    }

    @Test
    void importsAFileThatPlanRefuses(@TempDir Path directory) throws Exception {
        operator.opens("/definitions");
        upload(directory, """
                {"policies":[{"name":"ttl","pattern":"^failed","definition":{"message-ttl":60000}}],
                 "queues":[{"name":"log","durable":true,"arguments":{"x-queue-type":"stream"}}]}""");
        operator.reads("#upload", "cannot be planned");
        takePictures("definitions-refused");

        operator.clicks("Import instead…");
        operator.reads("[data-behaviour=expires_messages]", "failed");
        takePictures("definitions-import-preview");
        assertThat(cluster.api("GET", "/api/policies/" + VHOST + "/ttl", "").status())
                .isEqualTo(404);

        operator.clicks("Import this file");
        operator.reads("#upload", "Imported shop.json", "1 skipped", "1 created");
        takePictures("definitions-imported");
        operator.clicks("Close");
    }

    private static void upload(Path directory, String json) throws Exception {
        operator.runScript("document.getElementById('pa-into').value = arguments[0]", VHOST);
        operator.enters(
                "Definitions file",
                Files.writeString(directory.resolve("shop.json"), json).toString());
        operator.clicks("Show plan");
    }

    private static void takePictures(String name) throws Exception {
        for (int width : List.of(PHONE, DESKTOP)) {
            assertThat(operator.pictures("preview-" + name, width)).as(name).isLessThanOrEqualTo(width);
        }
    }

    private static void put(String path, String body) throws Exception {
        assertThat(cluster.api("PUT", path, body).status()).as(path).isLessThan(300);
    }
}
