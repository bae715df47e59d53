package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.ControlClient.NodeResponse;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.model.Causes;
import io.leveret.model.json.LenientJson;
import io.leveret.model.json.NotJsonException;
import io.leveret.model.view.ImportProgress;
import io.leveret.model.view.ImportReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Commands that export and import definitions. */
final class DefinitionVerbs {
    private static final Pattern NO_VHOST = Pattern.compile("(?i)v(?:irtual )?host '([^']*)' does not exist");

    private static final int PROGRESS_SECONDS = 2;

    /** For smaller imports the output is that of RabbitMQ, however slow the machine is. */
    private static final int PROGRESS_CHANGES_MIN = 1_000;

    private DefinitionVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of("export_definitions", Group.DEFINITIONS, "Exports definitions in JSON", DefinitionVerbs::export)
                        .withArguments("<file_path | \"-\">")
                        .withOptions(Option.value("--format", "<format>", "Only json is supported")),
                Verb.of(
                                "import_definitions",
                                Group.DEFINITIONS,
                                "Imports definitions in JSON",
                                DefinitionVerbs::importFile)
                        .withArguments("[<file_path | \"-\">]", 0, 1)
                        .withOptions(
                                Option.flag("--dry-run", "Reports what the import would do, and changes nothing"),
                                Option.flag("--report", "Reports the result for each object"),
                                Option.ignored("--format", "<format>"),
                                Option.ignored("--skip-if-unchanged", "")));
    }

    private static void export(Invocation call) {
        Path folder = Path.of(call.argument(0)).toAbsolutePath().getParent();
        boolean isToScreen = call.argument(0).equals("-");
        if (!isToScreen && (folder == null || !Files.isDirectory(folder))) {
            throw UsageException.badArgument("Directory " + folder + " does not exist");
        }
        if (!call.options().getOrDefault("format", "json").equalsIgnoreCase("json")) {
            throw UsageException.badArgument("only the format json is written");
        }
        JsonNode definitions = call.client().get("/definitions");
        if (isToScreen) {
            call.print(definitions.toString());
            return;
        }
        call.say("Exporting definitions in JSON to a file at \"" + call.argument(0) + "\" ...");
        try {
            Files.writeString(Path.of(call.argument(0)), definitions.toString());
        } catch (IOException e) {
            throw CtlException.error(
                    CtlException.SOFTWARE, "cannot write " + call.argument(0) + ": " + Causes.describe(e));
        }
    }

    private static void importFile(Invocation call) {
        boolean isFromInput = call.arguments().isEmpty() || call.argument(0).equals("-");
        if (!isFromInput && !Files.isReadable(Path.of(call.argument(0)))) {
            throw UsageException.badArgument("File " + call.argument(0) + " does not exist");
        }
        call.client().get("/node");
        call.say(
                isFromInput
                        ? "Importing definitions in JSON from standard input ..."
                        : "Importing definitions in JSON from a file at \"" + call.argument(0) + "\" ...");
        String path = call.has("dry-run") ? "/definitions?dry-run=true" : "/definitions?report=true";
        NodeResponse answer = sendWithProgress(call, path, read(call, isFromInput));
        if (!answer.isOk()) {
            Matcher vhost = NO_VHOST.matcher(answer.reason());
            if (answer.reason().lines().count() == 1 && vhost.find()) {
                throw CtlException.noVhost(vhost.group(1));
            }
            throw CtlException.error(CtlException.UNAVAILABLE, answer.reason());
        }
        if (call.isJson()) {
            call.print(answer.body().toString());
        } else {
            show(call, ControlClient.JSON.treeToValue(answer.body(), ImportReport.class));
        }
    }

    private static NodeResponse sendWithProgress(Invocation call, String path, Map<?, ?> definitions) {
        ScheduledExecutorService timer =
                Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "import progress"));
        // A question that fails ends only the questions.
        Future<?> questions = timer.scheduleWithFixedDelay(
                () -> sayProgress(call), PROGRESS_SECONDS, PROGRESS_SECONDS, TimeUnit.SECONDS);
        try {
            return call.client().ask("POST", path, definitions);
        } finally {
            questions.cancel(true);
            timer.shutdown();
        }
    }

    private static void sayProgress(Invocation call) {
        for (JsonNode each : call.client().get("/node/imports")) {
            ImportProgress progress = ControlClient.JSON.treeToValue(each, ImportProgress.class);
            if (progress.total() >= PROGRESS_CHANGES_MIN
                    && !Thread.currentThread().isInterrupted()) {
                call.say(progress.done() + " of " + progress.total() + " changes are made ...");
            }
        }
    }

    private static void show(Invocation call, ImportReport report) {
        if (call.has("dry-run") || call.has("report")) {
            report.objects().forEach(each -> call.print(each.line()));
            call.print((report.isImported() ? "Imported: " : "Nothing was changed. An import would give: ")
                    + report.summary() + ".");
        } else {
            report.remarks().forEach(call::say);
            // Scripts know this sentence from RabbitMQ. Here the import is complete by now.
            call.say("Successfully started definition import. This process is asynchronous and can take some time.");
        }
    }

    private static Map<?, ?> read(Invocation call, boolean isFromInput) {
        String fault;
        try {
            byte[] file = isFromInput ? System.in.readAllBytes() : Files.readAllBytes(Path.of(call.argument(0)));
            if (LenientJson.read(file) instanceof Map<?, ?> definitions) {
                return definitions;
            }
            fault = "expected an object in braces";
        } catch (IOException | NotJsonException e) {
            fault = String.valueOf(e.getMessage());
        }
        throw CtlException.error(
                CtlException.DATA, "Failed to deserialise input (format: JSON) (error: " + fault + ")");
    }
}
