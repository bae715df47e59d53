package io.leveret.ctl.verb.definition;

import io.leveret.ctl.backup.BackupDirectory;
import io.leveret.ctl.backup.BackupDirectory.Manifest;
import io.leveret.ctl.backup.BackupDirectory.SavedQueue;
import io.leveret.ctl.backup.BackupRestorer;
import io.leveret.ctl.backup.MessagePageIterator;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.NamePattern;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.Causes;
import io.leveret.model.api.DefinitionOperations;
import io.leveret.model.api.NodeOperations;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.definition.QueueKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Commands that back up a running cluster to a directory, and restore a backup into a new cluster. */
public final class BackupVerbs {
    private static final String RETRY_ADVICE =
            "The backup is incomplete. Run it again into an empty directory; --queue-pattern can leave the queue out.";

    private BackupVerbs() {}

    public static List<Verb> all() {
        return List.of(
                Verb.of(
                                "backup",
                                Group.BACKUP,
                                "Backs up the definitions and messages of the running cluster to a new directory",
                                call -> run(call, BackupVerbs::backup))
                        .withArguments("<directory>")
                        .withOptions(
                                Option.withValue(
                                        "--vhost-pattern",
                                        "<pattern>",
                                        "Saves messages only of the virtual hosts that match this regular expression"),
                                Option.withValue(
                                        "--queue-pattern",
                                        "<pattern>",
                                        "Saves messages only of the queues that match this regular expression"),
                                Option.flag("--no-messages", "Saves only the definitions")),
                Verb.of(
                                "restore",
                                Group.BACKUP,
                                "Restores a backup into a new cluster",
                                call -> run(call, BackupVerbs::restore))
                        .withArguments("<directory>")
                        .withOptions(Option.flag(
                                "--verify-only", "Verifies the checksums of the backup, and restores nothing")));
    }

    @FunctionalInterface
    private interface BackupAction {
        void run(Invocation call, BackupDirectory dir) throws IOException;
    }

    private static void run(Invocation call, BackupAction action) {
        try {
            action.run(call, new BackupDirectory(Path.of(call.arg(0))));
        } catch (IOException e) {
            throw CtlException.error(
                    CtlException.SOFTWARE, "Cannot use the directory " + call.arg(0) + ": " + Causes.describe(e));
        }
    }

    private static void backup(Invocation call, BackupDirectory dir) throws IOException {
        Predicate<String> vhostFilter = pattern(call, "vhost-pattern");
        Predicate<String> queueFilter = pattern(call, "queue-pattern");
        JsonNode definitions = call.send(DefinitionOperations.EXPORT.at());
        dir.create();
        dir.write(BackupDirectory.DEFINITIONS, List.of(definitions).iterator());
        Map<String, JsonNode> cluster =
                Map.of("nodes", call.send(NodeOperations.LIST.at()), "queues", call.send(QueueOperations.LIST.at()));
        dir.write("cluster.json", List.of(cluster).iterator());
        List<SavedQueue> saved = new ArrayList<>();
        // A delayed message moves to its target queue when it is due. Back up the delay queues first, so that no
        // message is missed as it moves. Restore them last, so that due messages queue up behind the older ones.
        List<JsonNode> delayQueues = delayQueues(definitions);
        int delayQueueCount = 0;
        boolean hasBinaryKeys = false;
        for (JsonNode queue : Stream.of(delayQueues, definitions.path("queues").values(), retainedQueues(definitions))
                .flatMap(Collection::stream)
                .toList()) {
            String vhost = queue.path("vhost").asString("");
            String name = queue.path("name").asString("");
            MessagePageIterator pages = new MessagePageIterator(call, vhost, name, RETRY_ADVICE);
            if (!call.has("no-messages") && vhostFilter.test(vhost) && queueFilter.test(name) && pages.hasNext()) {
                String file = "queue-" + (saved.size() + 1) + ".jsonl";
                dir.write(file, pages);
                if (pages.isQueueDeleted()) {
                    dir.remove(file);
                    call.printInfo("Left out the messages of " + pages + ", which was deleted meanwhile");
                    continue;
                }
                saved.add(new SavedQueue(vhost, name, file, pages.count()));
                hasBinaryKeys |= pages.hasBinaryKeys();
                delayQueueCount += delayQueues.contains(queue) ? 1 : 0;
                call.printInfo("Saved " + pages.count() + " messages of " + pages);
            }
        }
        Collections.rotate(saved, -delayQueueCount);
        Manifest manifest = dir.finish(saved, hasBinaryKeys);
        call.printResult("The backup is complete: " + manifest.describeContent() + ".", manifest.counts("ok"));
    }

    /** Returns the internal queues of the delayed-message exchanges, which exported definitions do not list. */
    private static List<JsonNode> delayQueues(JsonNode definitions) {
        return definitions.path("exchanges").values().stream()
                .filter(exchange -> exchange.path("type").asString("").equals("x-delayed-message"))
                .<JsonNode>map(exchange -> ValueFormatter.newObject()
                        .put("vhost", exchange.path("vhost").asString(""))
                        .put(
                                "name",
                                QueueKind.DELAY_PREFIX + exchange.path("name").asString("")))
                .toList();
    }

    /** Returns the queues of retained MQTT messages. A vhost that has none yields no pages. */
    private static List<JsonNode> retainedQueues(JsonNode definitions) {
        return definitions.path("vhosts").values().stream()
                .<JsonNode>map(vhost -> ValueFormatter.newObject()
                        .put("vhost", vhost.path("name").asString(""))
                        .put("name", QueueKind.MQTT_RETAINED_NAME))
                .toList();
    }

    private static Predicate<String> pattern(Invocation call, String option) {
        return new NamePattern("--" + option, call.options().getOrDefault(option, ""));
    }

    private static void restore(Invocation call, BackupDirectory dir) throws IOException {
        Manifest manifest = dir.verify();
        if (call.has("verify-only")) {
            call.printResult(
                    "The backup of " + manifest.finished() + " is intact: " + manifest.describeContent() + ".",
                    manifest.counts("ok"));
        } else {
            new BackupRestorer(call, dir, manifest).run();
        }
    }
}
