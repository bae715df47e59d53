package io.leveret.ctl.backup;

import io.leveret.ctl.backup.BackupDirectory.Manifest;
import io.leveret.ctl.backup.BackupDirectory.SavedQueue;
import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.model.PercentEncoding;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Puts a backup into a cluster. A global parameter holds the id under which the queues count its messages, so the next run
 * resumes where this one ended.
 */
public final class BackupRestorer {
    /** A plain import would skip server-named queues. */
    private static final String IMPORT = "/definitions?restore=true";

    private static final int DECLARATIONS_MAX = 3;

    private final Invocation call;
    private final BackupDirectory folder;
    private final Manifest manifest;
    private final String mark;

    public BackupRestorer(Invocation call, BackupDirectory folder, Manifest manifest) {
        this.call = call;
        this.folder = folder;
        this.manifest = manifest;
        this.mark = "leveret-restore-" + manifest.id();
    }

    public void run() throws IOException {
        JsonNode earlier = earlierRun();
        // Every parser of JSON keeps 53 bits.
        long id = earlier.path("id").asLong(new SecureRandom().nextLong(1L << 53));
        // Release 0.3.0 noted how many queues it had finished, and no id.
        int finished = earlier.path("queues").asInt(0);
        JsonNode definitions = folder.read(BackupDirectory.DEFINITIONS);
        Set<List<String>> temporary = temporaryQueues(definitions);
        List<QueueRestorer> queues = manifest.queues().stream()
                .skip(finished)
                .map(each -> new QueueRestorer(call, each, id, temporary.contains(nameOf(each))))
                .toList();
        if (!earlier.has("id")) {
            queues.forEach(BackupRestorer::requireEmpty);
        }
        ControlClient.accepted(call.client().ask("POST", IMPORT, withoutBridges(definitions)));
        note(id, finished, false);
        for (QueueRestorer queue : queues) {
            fill(queue, definitions);
            if (queue.hasEnded()) {
                call.warn(queue.report());
            } else {
                call.say(queue.report());
            }
        }
        // A restart may have taken a queue that is not durable. A temporary one may end once it has had its messages.
        for (QueueRestorer queue : queues) {
            if (queue.isComplete() && !queue.isTemporary()) {
                fill(queue, definitions);
            } else if (queue.isComplete() && !queue.hasEnded()) {
                queue.fill(folder);
                if (queue.hasEnded()) {
                    call.warn(
                            "The " + queue + " is gone again: it expired, was auto-deleted, or was lost in a restart");
                }
            }
        }
        requireComplete(queues);
        ControlClient.accepted(call.client().ask("POST", IMPORT, definitions));
        note(id, finished, true);
        call.tell("The restore is complete: " + manifest.content() + ".", report("ok", queues));
    }

    /** Declares the queue again if it is gone. One with a TTL may expire while those before it are filled. */
    private void fill(QueueRestorer queue, JsonNode definitions) throws IOException {
        queue.fill(folder);
        for (int i = 0; i < DECLARATIONS_MAX && queue.isGone(); i++) {
            ControlClient.accepted(call.client().ask("POST", IMPORT, withOnly(queue.saved(), definitions)));
            queue.fill(folder);
        }
    }

    private static Set<List<String>> temporaryQueues(JsonNode definitions) {
        return definitions.path("queues").values().stream()
                .filter(each -> each.path("auto_delete").asBoolean(false)
                        || each.path("arguments").has("x-expires"))
                .map(each -> nameOf(each, "name"))
                .collect(Collectors.toSet());
    }

    private static List<String> nameOf(SavedQueue queue) {
        return List.of(queue.vhost(), queue.name());
    }

    private static List<String> nameOf(JsonNode object, String member) {
        return List.of(object.path("vhost").asString(""), object.path(member).asString(""));
    }

    /** The definitions without bridges, and without the other queues and their bindings. */
    private static JsonNode withOnly(SavedQueue queue, JsonNode definitions) {
        ObjectNode rest = withoutBridges(definitions);
        Map.of("queues", "name", "bindings", "destination")
                .forEach((list, member) -> rest.putArray(list)
                        .addAll(definitions.path(list).values().stream()
                                .filter(each -> nameOf(each, member).equals(nameOf(queue)))
                                .toList()));
        return rest;
    }

    private JsonNode earlierRun() {
        ControlClient.NodeResponse answer =
                call.client().ask("GET", PercentEncoding.path("global-parameters", mark), null);
        if (answer.isMissing()) {
            return ValueFormatter.NODES.objectNode();
        }
        JsonNode progress = ControlClient.accepted(answer).body().path("value");
        if (progress.path("complete").asBoolean(false)) {
            throw CtlException.error(
                    CtlException.DATA,
                    "This cluster has already restored this backup."
                            + " To get its messages a second time, run 'clear_global_parameter " + mark + "' first.");
        }
        call.say("An earlier restore of this backup was not finished. This one resumes it.");
        return progress;
    }

    private static void requireEmpty(QueueRestorer queue) {
        String obstacle = queue.obstacle();
        if (!obstacle.isEmpty()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE, "Cannot restore " + queue + ": " + obstacle + ". Nothing was changed.");
        }
    }

    private void requireComplete(List<QueueRestorer> queues) {
        List<QueueRestorer> failed =
                queues.stream().filter(each -> !each.isComplete()).toList();
        if (failed.isEmpty()) {
            return;
        }
        if (call.isJson()) {
            call.print(report("error", queues));
        }
        throw CtlException.error(
                CtlException.UNAVAILABLE,
                "The restore is incomplete in " + failed.size() + " of "
                        + manifest.queues().size() + " queues:\n"
                        + failed.stream().map(QueueRestorer::report).collect(Collectors.joining("\n"))
                        + "\nShovels and federation are not imported yet. Remove the cause and run 'restore' again:"
                        + " it adds only the missing messages.");
    }

    private JsonNode report(String result, List<QueueRestorer> queues) {
        ObjectNode report = manifest.counts(result);
        report.putArray("by_queue")
                .addAll(queues.stream().map(QueueRestorer::toJson).toList());
        return report;
    }

    private void note(long id, int finished, boolean isComplete) {
        Map<String, Object> progress = Map.of("id", id, "queues", finished, "complete", isComplete);
        ControlClient.accepted(
                call.client().ask("PUT", PercentEncoding.path("global-parameters", mark), Map.of("value", progress)));
    }

    /** Shovels and federation come last. They would put new messages between the restored ones. */
    private static ObjectNode withoutBridges(JsonNode definitions) {
        ObjectNode rest = ValueFormatter.NODES.objectNode().setAll((ObjectNode) definitions);
        rest.putArray("parameters")
                .addAll(definitions.path("parameters").values().stream()
                        .filter(each -> !each.path("component").asString("").matches("shovel|federation-.*"))
                        .toList());
        return rest;
    }
}
