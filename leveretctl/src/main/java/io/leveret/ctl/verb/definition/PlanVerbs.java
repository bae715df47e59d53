package io.leveret.ctl.verb.definition;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.ControlClient.Response;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.ControlCharacters;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.model.Causes;
import io.leveret.model.api.DefinitionOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.json.ErrorLocator;
import io.leveret.model.view.DefinitionsPlan;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Commands that compare the cluster with a definitions file, and make it match. */
public final class PlanVerbs {
    /** The exit status of a plan with changes, as in {@code terraform plan -detailed-exitcode}. */
    private static final int HAS_CHANGES = 2;

    private static final int DECLINED = 1;
    private static final String FILE = "<file_path | \"-\">";
    private static final Option PRUNE = Option.withValue(
            "--prune",
            "<kind,...>",
            "Removes what the file lacks, in the vhosts that it names: "
                    + String.join(", ", DefinitionsPlan.PRUNABLE_KINDS));
    private static final Option INTO = Option.withValue(
                    "--vhost", "<vhost>", "Puts all objects of the file into this virtual host")
            .withAlias("-p");

    private PlanVerbs() {}

    public static List<Verb> all() {
        return List.of(
                Verb.of(
                                "plan",
                                Group.DEFINITIONS,
                                "Shows what applying a definitions file would change; exits with 2 if anything",
                                PlanVerbs::plan)
                        .withArguments(FILE)
                        .withOptions(PRUNE, INTO),
                Verb.of(
                                "apply",
                                Group.DEFINITIONS,
                                "Shows the plan for a definitions file, asks, and applies it",
                                PlanVerbs::apply)
                        .withArguments(FILE)
                        .withOptions(
                                PRUNE,
                                INTO,
                                Option.flag("--yes", "Does not ask"),
                                Option.withValue(
                                        "--plan", "<id>", "Refuses unless the plan is still the one with this id")));
    }

    private static void plan(Invocation call) {
        DefinitionsPlan plan = fetchPlan(call, DefinitionVerbs.read(call.arg(0)));
        if (call.isJson()) {
            call.print(ControlClient.JSON.writeValueAsString(plan));
        } else {
            print(call, plan);
        }
        if (!plan.changes().isEmpty()) {
            throw new CtlException(HAS_CHANGES, "Nothing was changed. Run 'apply' to make these changes.");
        }
    }

    private static void apply(Invocation call) {
        if (!call.has("yes") && (call.isJson() || call.arg(0).equals("-"))) {
            throw UsageException.badArgument("apply cannot ask when it reads standard input or prints JSON. Add --yes");
        }
        byte[] file = DefinitionVerbs.read(call.arg(0));
        DefinitionsPlan plan = fetchPlan(call, file);
        if (!call.isJson()) {
            print(call, plan);
        }
        if (plan.changes().isEmpty()) {
            call.printResult("Nothing was changed.", ControlClient.JSON.valueToTree(plan));
            return;
        }
        if (!call.has("yes") && !confirm(call)) {
            throw new CtlException(DECLINED, "Nothing was changed. Answer 'yes', or add --yes.");
        }
        Call<?> request =
                call.has("vhost") ? DefinitionOperations.APPLY_VHOST.at(call.vhost()) : DefinitionOperations.APPLY.at();
        String id = call.options().getOrDefault("plan", plan.id());
        Response response = DefinitionVerbs.sendWithProgress(call, withFile(call, request.with("plan", id), file));
        call.printResult("Applied: " + toPlan(response, file).summary() + ".", response.body());
    }

    private static boolean confirm(Invocation call) {
        call.err().print("Apply these changes? [y/N] ");
        call.err().flush();
        try {
            String line = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
            return line != null && line.strip().matches("(?i)y(es)?");
        } catch (IOException e) {
            throw CtlException.error(CtlException.SOFTWARE, Causes.cannotRead("standard input", e));
        }
    }

    private static DefinitionsPlan fetchPlan(Invocation call, byte[] file) {
        Call<?> request =
                call.has("vhost") ? DefinitionOperations.PLAN_VHOST.at(call.vhost()) : DefinitionOperations.PLAN.at();
        return toPlan(call.request(withFile(call, request, file)), file);
    }

    private static Call<?> withFile(Invocation call, Call<?> request, byte[] file) {
        return call.withOptions(request, "prune").withBody(DefinitionVerbs.parse(file));
    }

    private static DefinitionsPlan toPlan(Response response, byte[] file) {
        if (response.status() == 400) {
            throw CtlException.error(CtlException.DATA_ERROR, ErrorLocator.addLines(response.reason(), file));
        }
        return ControlClient.JSON.treeToValue(
                response.bodyOrThrow(
                        response.reason().equals("vhost_not_found")
                                ? "the virtual host does not exist"
                                : "plan and apply need a node of release 1.3.0 or later"),
                DefinitionsPlan.class);
    }

    private static void print(Invocation call, DefinitionsPlan plan) {
        for (DefinitionsPlan.PlannedChange change : plan.changes()) {
            call.print(change.line());
            change.fields().forEach(field -> call.print("    " + field.line()));
        }
        plan.kept().forEach(line -> call.print("keep " + ControlCharacters.escapeCell(line)));
        plan.unmanaged().forEach(line -> call.print("Not managed: " + ControlCharacters.escapeCell(line) + "."));
        plan.notes().forEach(line -> call.print("Note: " + line));
        EffectFormatter.ANY_VHOST.lines(plan.effects()).forEach(call::print);
        call.print(plan.changes().isEmpty() ? "No changes." : "Plan " + plan.id() + ": " + plan.summary() + ".");
    }
}
