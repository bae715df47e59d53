package io.leveret.ctl;

import io.leveret.ctl.BackupFolder.Manifest;
import io.leveret.ctl.BackupFolder.SavedQueue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Commands that copy a running cluster to a folder, and a folder into a new cluster. */
final class BackupVerbs {
    private static final String GROUP = "Backup";
    private static final String BACKUP_AGAIN =
            "The backup is incomplete. Run it again into an empty folder; --queue-pattern can leave the queue out.";
    private static final String RESTORE_AGAIN =
            "Run 'restore' again when that queue is empty ('purge_queue'). It skips the queues that are finished.";

    private BackupVerbs() {}

    static List<Verb> all() {
        return List.of(
                new Verb(
                        "backup",
                        GROUP,
                        "Copies the definitions and messages of the running cluster to a new folder",
                        "<folder> [--vhost-pattern <pattern>] [--queue-pattern <pattern>] [--no-messages]",
                        List.of("--vhost-pattern=", "--queue-pattern=", "--no-messages"),
                        1,
                        1,
                        call -> run(call, BackupVerbs::backup)),
                new Verb(
                        "restore",
                        GROUP,
                        "Puts a backup into a new cluster",
                        "<folder> [--verify-only]",
                        List.of("--verify-only"),
                        1,
                        1,
                        call -> run(call, BackupVerbs::restore)));
    }

    /** A command that uses the files of a backup. */
    @FunctionalInterface
    private interface Work {
        void run(Call call, BackupFolder folder) throws IOException;
    }

    private static void run(Call call, Work work) {
        try {
            work.run(call, new BackupFolder(Path.of(call.argument(0))));
        } catch (IOException e) {
            throw CtlFailure.error(CtlFailure.SOFTWARE, "Cannot use the folder " + call.argument(0) + ": " + e);
        }
    }

    private static void backup(Call call, BackupFolder folder) throws IOException {
        Predicate<String> vhosts = pattern(call, "vhost-pattern");
        Predicate<String> names = pattern(call, "queue-pattern");
        JsonNode definitions = call.client().get("/definitions");
        folder.create();
        folder.write(BackupFolder.DEFINITIONS, List.of(definitions).iterator());
        Map<String, JsonNode> cluster = Map.of(
                "nodes", call.client().get("/nodes"), "queues", call.client().get("/queues"));
        folder.write("cluster.json", List.of(cluster).iterator());
        List<SavedQueue> saved = new ArrayList<>();
        for (JsonNode queue : definitions.path("queues")) {
            String vhost = queue.path("vhost").asString("");
            String name = queue.path("name").asString("");
            QueuePages pages = new QueuePages(call, vhost, name, BACKUP_AGAIN);
            if (!call.has("no-messages") && vhosts.test(vhost) && names.test(name) && pages.hasNext()) {
                String file = "queue-" + (saved.size() + 1) + ".jsonl";
                folder.write(file, pages);
                saved.add(new SavedQueue(vhost, name, file, pages.count()));
                call.say("Saved " + pages.count() + " messages of " + pages);
            }
        }
        folder.finish(saved);
        tell(call, "The backup is complete", saved);
    }

    private static Predicate<String> pattern(Call call, String option) {
        try {
            return Pattern.compile(call.options().getOrDefault(option, "")).asPredicate();
        } catch (PatternSyntaxException e) {
            throw UsageFailure.badArgument("--" + option + " is not a regular expression: " + e.getDescription());
        }
    }

    /** A global parameter of the cluster says how many queues are finished. So a second run repeats none of them. */
    private static void restore(Call call, BackupFolder folder) throws IOException {
        Manifest manifest = folder.verify();
        List<SavedQueue> queues = manifest.queues();
        if (call.has("verify-only")) {
            tell(call, "The backup of " + manifest.finished() + " is whole", queues);
            return;
        }
        String mark = "leveret-restore-" + manifest.id();
        int finished = finishedBefore(call, mark);
        for (SavedQueue queue : queues.subList(finished, queues.size())) {
            QueuePages target = target(call, queue);
            if (target.hasNext()) {
                throw target.failure("fill", "it has messages already, so nothing was changed");
            }
        }
        JsonNode definitions = folder.read(BackupFolder.DEFINITIONS);
        ControlClient.accepted(call.client().ask("POST", "/definitions", withoutBridges(definitions)));
        note(call, mark, finished, false);
        for (SavedQueue queue : queues.subList(finished, queues.size())) {
            QueuePages target = target(call, queue);
            folder.forEachPage(queue, target::append);
            note(call, mark, ++finished, false);
            call.say("Restored " + queue.messages() + " messages of " + target);
        }
        ControlClient.accepted(call.client().ask("POST", "/definitions", definitions));
        note(call, mark, finished, true);
        tell(call, "The restore is complete", queues);
    }

    private static QueuePages target(Call call, SavedQueue queue) {
        return new QueuePages(call, queue.vhost(), queue.name(), RESTORE_AGAIN);
    }

    private static int finishedBefore(Call call, String mark) {
        ControlClient.Answer answer = call.client().ask("GET", ControlClient.path("global-parameters", mark), null);
        if (answer.isMissing()) {
            return 0;
        }
        JsonNode progress = ControlClient.accepted(answer).body().path("value");
        if (progress.path("complete").asBoolean(false)) {
            throw CtlFailure.error(
                    CtlFailure.DATA,
                    "This cluster has restored this backup already. To get its messages a second time, run 'clear_global_parameter "
                            + mark + "' first.");
        }
        int finished = progress.path("queues").asInt(0);
        call.say("An earlier restore has finished " + finished
                + " queues. The next one begins again: what consumers have taken from it comes twice.");
        return finished;
    }

    private static void note(Call call, String mark, int finished, boolean isComplete) {
        Map<String, Object> progress = Map.of("queues", finished, "complete", isComplete);
        ControlClient.accepted(
                call.client().ask("PUT", ControlClient.path("global-parameters", mark), Map.of("value", progress)));
    }

    /** Shovels and federation come last. They would put new messages between the restored ones. */
    private static JsonNode withoutBridges(JsonNode definitions) {
        ObjectNode rest = (ObjectNode) definitions.deepCopy();
        rest.putArray("parameters")
                .addAll(definitions.path("parameters").values().stream()
                        .filter(each -> !each.path("component").asString("").matches("shovel|federation-.*"))
                        .toList());
        return rest;
    }

    private static void tell(Call call, String result, List<SavedQueue> queues) {
        long messages = queues.stream().mapToLong(SavedQueue::messages).sum();
        call.tell(
                result + ": the definitions, and " + messages + " messages in " + queues.size() + " queues.",
                Texts.NODES
                        .objectNode()
                        .put("result", "ok")
                        .put("queues", queues.size())
                        .put("messages", messages));
    }
}
