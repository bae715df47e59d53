package io.leveret.admin.definitions;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.admin.web.text.Json;
import io.leveret.model.api.DefinitionOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.json.ErrorLocator;
import io.leveret.model.view.DefinitionsPlan;
import java.util.function.Function;

/** A definitions file to plan or apply, with its options. Keeps the file's text, so that errors can name lines. */
final class PlanRequest {
    private final byte[] file;
    private final String vhost;
    private final String prune;
    private final String syntaxError;

    /**
     * An empty {@code vhost} means the whole cluster. {@code prune} has comma-separated kinds, and {@code syntaxError}
     * starts the message for a file that is not JSON.
     */
    PlanRequest(byte[] file, String vhost, String prune, String syntaxError) {
        this.file = file;
        this.vhost = vhost;
        this.prune = prune;
        this.syntaxError = syntaxError;
    }

    JsonBody parse() {
        return JsonBody.withRawElements(file, syntaxError);
    }

    DefinitionsPlan plan(BrokerQueries queries) {
        return send(
                vhost.isEmpty() ? DefinitionOperations.PLAN.at() : DefinitionOperations.PLAN_VHOST.at(vhost),
                queries::get);
    }

    DefinitionsPlan apply(BrokerCommands commands, String id) {
        return send(
                vhost.isEmpty() ? DefinitionOperations.APPLY.at() : DefinitionOperations.APPLY_VHOST.at(vhost),
                call -> Json.fromTree(
                        Json.parse(commands.apply(call.with("plan", id)).body()), DefinitionsPlan.class));
    }

    private DefinitionsPlan send(Call<DefinitionsPlan> call, Function<Call<DefinitionsPlan>, DefinitionsPlan> sender) {
        try {
            return sender.apply((prune.isEmpty() ? call : call.with("prune", prune)).withBody(parse().fields()));
        } catch (BrokerRefusedException e) {
            String reason = Json.parse(e.body()).path("reason").asString("");
            if (e.status() == 404 && !reason.equals("vhost_not_found")) {
                throw new ApiException(404, "not_found", "plan and apply need nodes of release 1.3.0 or later");
            }
            throw e.status() == 400 ? ApiException.badRequest(ErrorLocator.addLines(reason, file)) : e;
        }
    }
}
