package io.leveret.ctl.verb;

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
import io.leveret.model.definition.QueueKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Commands that copy a running cluster to a folder, and a folder into a new cluster. */
final class BackupVerbs {
    private static final String BACKUP_AGAIN =
            "The backup is incomplete. Run it again into an empty directory; --queue-pattern can leave the queue out.";

    private BackupVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of(
                                "backup",
                                Group.BACKUP,
                                "Backs up the definitions and messages of the running cluster to a new directory",
                                call -> run(call, BackupVerbs::backup))
                        .withArguments("<folder>")
                        .withOptions(
                                Option.value(
                                        "--vhost-pattern",
                                        "<pattern>",
                                        "Saves messages only of the virtual hosts that match this regular expression"),
                                Option.value(
                                        "--queue-pattern",
                                        "<pattern>",
                                        "Saves messages only of the queues that match this regular expression"),
                                Option.flag("--no-messages", "Saves only the definitions")),
                Verb.of(
                                "restore",
                                Group.BACKUP,
                                "Restores a backup into a new cluster",
                                call -> run(call, BackupVerbs::restore))
                        .withArguments("<folder>")
                        .withOptions(Option.flag(
                                "--verify-only", "Verifies the checksums of the backup, and restores nothing")));
    }

    /** A command that uses the files of a backup. */
    @FunctionalInterface
    private interface BackupAction {
        void run(Invocation call, BackupDirectory folder) throws IOException;
    }

    private static void run(Invocation call, BackupAction work) {
        try {
            work.run(call, new BackupDirectory(Path.of(call.argument(0))));
        } catch (IOException e) {
            throw CtlException.error(
                    CtlException.SOFTWARE, "Cannot use the directory " + call.argument(0) + ": " + Causes.describe(e));
        }
    }

    private static void backup(Invocation call, BackupDirectory folder) throws IOException {
        Predicate<String> vhosts = pattern(call, "vhost-pattern");
        Predicate<String> names = pattern(call, "queue-pattern");
        JsonNode definitions = call.client().get("/definitions");
        folder.create();
        folder.write(BackupDirectory.DEFINITIONS, List.of(definitions).iterator());
        Map<String, JsonNode> cluster = Map.of(
                "nodes", call.client().get("/nodes"), "queues", call.client().get("/queues"));
        folder.write("cluster.json", List.of(cluster).iterator());
        List<SavedQueue> saved = new ArrayList<>();
        // A delayed message that becomes due moves on to another queue. So these queues are read first: it is in one of
        // the two readings. They are restored last, so that it arrives behind the saved messages.
        List<JsonNode> delayQueues = delayQueues(definitions);
        int delayed = 0;
        for (JsonNode queue : Stream.concat(delayQueues.stream(), definitions.path("queues").values().stream())
                .toList()) {
            String vhost = queue.path("vhost").asString("");
            String name = queue.path("name").asString("");
            MessagePageIterator pages = new MessagePageIterator(call, vhost, name, BACKUP_AGAIN);
            if (!call.has("no-messages") && vhosts.test(vhost) && names.test(name) && pages.hasNext()) {
                String file = "queue-" + (saved.size() + 1) + ".jsonl";
                folder.write(file, pages);
                if (pages.isGone()) {
                    folder.remove(file);
                    call.say("Left out the messages of " + pages + ", which was deleted meanwhile");
                    continue;
                }
                saved.add(new SavedQueue(vhost, name, file, pages.count()));
                delayed += delayQueues.contains(queue) ? 1 : 0;
                call.say("Saved " + pages.count() + " messages of " + pages);
            }
        }
        Collections.rotate(saved, -delayed);
        Manifest manifest = folder.finish(saved);
        call.tell("The backup is complete: " + manifest.content() + ".", manifest.counts("ok"));
    }

    /** The queues in which delayed messages wait. Definitions leave them out, because they come with their exchanges. */
    private static List<JsonNode> delayQueues(JsonNode definitions) {
        return definitions.path("exchanges").values().stream()
                .filter(each -> each.path("type").asString("").equals("x-delayed-message"))
                .<JsonNode>map(each -> ValueFormatter.NODES
                        .objectNode()
                        .put("vhost", each.path("vhost").asString(""))
                        .put("name", QueueKind.DELAY_PREFIX + each.path("name").asString("")))
                .toList();
    }

    private static Predicate<String> pattern(Invocation call, String option) {
        return new NamePattern("--" + option, call.options().getOrDefault(option, ""));
    }

    private static void restore(Invocation call, BackupDirectory folder) throws IOException {
        Manifest manifest = folder.verify();
        if (call.has("verify-only")) {
            call.tell(
                    "The backup of " + manifest.finished() + " is intact: " + manifest.content() + ".",
                    manifest.counts("ok"));
        } else {
            new BackupRestorer(call, folder, manifest).run();
        }
    }
}
