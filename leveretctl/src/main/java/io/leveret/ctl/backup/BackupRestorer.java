package io.leveret.ctl.backup;

import io.leveret.ctl.backup.BackupDirectory.Manifest;
import io.leveret.ctl.backup.BackupDirectory.SavedQueue;
import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.DefinitionOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.ParameterOperations;
import io.leveret.model.view.ImportReport;
import io.leveret.model.view.ImportedObject.Result;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Restores a backup into a cluster. Each queue counts the messages that it has received for a restore id. That id is
 * stored in a global parameter, so that an interrupted restore can be resumed.
 */
public final class BackupRestorer {
    /** The import endpoint in restore mode, which, unlike a normal import, also creates server-named queues. */
    private static final Call<?> IMPORT = DefinitionOperations.IMPORT.at().with("restore", "true");

    private static final int MAX_REDECLARATIONS = 3;
    private static final String BINARY_KEYS_FLAG = "binary_routing_keys";

    private final Invocation call;
    private final BackupDirectory directory;
    private final Manifest manifest;
    private final String progressKey;

    public BackupRestorer(Invocation call, BackupDirectory directory, Manifest manifest) {
        this.call = call;
        this.directory = directory;
        this.manifest = manifest;
        this.progressKey = "leveret-restore-" + manifest.id();
    }

    /** Checks the feature flag here, because a node of release 1.2.0 would ignore the bytes of the keys. */
    private void requireBinaryKeySupport() {
        if (call.send(ClusterOperations.LIST_FEATURES.at()).values().stream()
                .noneMatch(flag -> flag.path("name").asString("").equals(BINARY_KEYS_FLAG)
                        && flag.path("state").asString("").equals("enabled"))) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "The backup has routing keys that are not UTF-8, which need the feature flag " + BINARY_KEYS_FLAG
                            + ". Upgrade all nodes.");
        }
    }

    public void run() throws IOException {
        if (manifest.format() == BackupDirectory.BINARY_KEYS_FORMAT) {
            requireBinaryKeySupport();
        }
        JsonNode previousRun = loadPreviousRun();
        // Limit the id to 53 bits, so that it survives JSON parsers that use doubles.
        long id = previousRun.path("id").asLong(new SecureRandom().nextLong(1L << 53));
        // Release 0.3.0 stored the number of finished queues instead of an id.
        int finishedQueues = previousRun.path("queues").asInt(0);
        JsonNode definitions = directory.read(BackupDirectory.DEFINITIONS);
        Set<List<String>> temporary = temporaryQueues(definitions);
        List<QueueRestorer> queues = manifest.queues().stream()
                .skip(finishedQueues)
                .map(queue -> new QueueRestorer(call, queue, id, temporary.contains(nameOf(queue))))
                .toList();
        if (!previousRun.has("id")) {
            queues.forEach(BackupRestorer::requireEmpty);
        }
        warnOfReplacedObjects(call.send(IMPORT.with("report", "true").withBody(withoutBridges(definitions))));
        saveProgress(id, finishedQueues, false);
        for (QueueRestorer queue : queues) {
            restoreQueue(queue, definitions);
            if (queue.isAutoDeleted()) {
                call.warn(queue.report());
            } else {
                call.printInfo(queue.report());
            }
        }
        // Verify each queue again, since a node restart may have lost it. Temporary queues are not redeclared.
        for (QueueRestorer queue : queues) {
            if (queue.isComplete() && !queue.isTemporary()) {
                restoreQueue(queue, definitions);
            } else if (queue.isComplete() && !queue.isAutoDeleted()) {
                queue.sendMissing(directory);
                if (queue.isAutoDeleted()) {
                    call.warn(
                            "The " + queue + " is gone again: it expired, was auto-deleted, or was lost in a restart");
                }
            }
        }
        requireComplete(queues);
        call.send(IMPORT.withBody(definitions));
        saveProgress(id, finishedQueues, true);
        call.printResult("The restore is complete: " + manifest.describeContent() + ".", report("ok", queues));
    }

    /** In a cluster that is in use, these may be newer policies or passwords. */
    private void warnOfReplacedObjects(JsonNode response) {
        ImportReport report = ControlClient.JSON.treeToValue(response, ImportReport.class);
        int count = report.counts().getOrDefault(Result.UPDATED.word(), 0);
        if (count > 0) {
            call.warn("The backup has replaced " + count + " of the cluster's definitions, which were different.");
            report.objects().stream()
                    .filter(object -> object.result() == Result.UPDATED)
                    .forEach(object -> call.warn(object.line()));
        }
    }

    /** Restores a queue's messages. Redeclares the queue if it has expired while other queues were restored. */
    private void restoreQueue(QueueRestorer queue, JsonNode definitions) throws IOException {
        queue.sendMissing(directory);
        for (int i = 0; i < MAX_REDECLARATIONS && queue.isMissing(); i++) {
            call.send(IMPORT.withBody(withOnlyQueue(queue.saved(), definitions)));
            queue.sendMissing(directory);
        }
    }

    private static Set<List<String>> temporaryQueues(JsonNode definitions) {
        return definitions.path("queues").values().stream()
                .filter(queue -> queue.path("auto_delete").asBoolean(false)
                        || queue.path("arguments").has("x-expires"))
                .map(queue -> nameOf(queue, "name"))
                .collect(Collectors.toSet());
    }

    private static List<String> nameOf(SavedQueue queue) {
        return List.of(queue.vhost(), queue.name());
    }

    private static List<String> nameOf(JsonNode object, String field) {
        return List.of(object.path("vhost").asString(""), object.path(field).asString(""));
    }

    /** Returns the definitions without shovels and federation, and with only the given queue and its bindings. */
    private static JsonNode withOnlyQueue(SavedQueue queue, JsonNode definitions) {
        ObjectNode filtered = withoutBridges(definitions);
        Map.of("queues", "name", "bindings", "destination")
                .forEach((list, field) -> filtered.putArray(list)
                        .addAll(definitions.path(list).values().stream()
                                .filter(element -> nameOf(element, field).equals(nameOf(queue)))
                                .toList()));
        return filtered;
    }

    private JsonNode loadPreviousRun() {
        ControlClient.Response response = call.request(ParameterOperations.GET_GLOBAL.at(progressKey));
        if (response.isMissing()) {
            return ValueFormatter.newObject();
        }
        JsonNode progress = response.bodyOrThrow().path("value");
        if (progress.path("complete").asBoolean(false)) {
            throw CtlException.error(
                    CtlException.DATA_ERROR,
                    "This cluster has already restored this backup."
                            + " To get its messages a second time, run 'clear_global_parameter " + progressKey
                            + "' first.");
        }
        call.printInfo("An earlier restore of this backup was not finished. This one resumes it.");
        return progress;
    }

    private static void requireEmpty(QueueRestorer queue) {
        String problem = queue.checkPreconditions();
        if (!problem.isEmpty()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE, "Cannot restore " + queue + ": " + problem + ". Nothing was changed.");
        }
    }

    private void requireComplete(List<QueueRestorer> queues) {
        List<QueueRestorer> failed =
                queues.stream().filter(restorer -> !restorer.isComplete()).toList();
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

    private void saveProgress(long id, int finishedQueues, boolean isComplete) {
        Map<String, Object> progress = Map.of("id", id, "queues", finishedQueues, "complete", isComplete);
        call.send(ParameterOperations.SET_GLOBAL.at(progressKey).withBody(Map.of("value", progress)));
    }

    /** Removes shovels and federation, which are imported last so that they cannot add messages during the restore. */
    private static ObjectNode withoutBridges(JsonNode definitions) {
        ObjectNode filtered = ValueFormatter.newObject().setAll((ObjectNode) definitions);
        filtered.putArray("parameters")
                .addAll(definitions.path("parameters").values().stream()
                        .filter(param -> !param.path("component").asString("").matches("shovel|federation-.*"))
                        .toList());
        return filtered;
    }
}
