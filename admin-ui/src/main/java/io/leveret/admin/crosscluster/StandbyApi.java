package io.leveret.admin.crosscluster;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.Mutation;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.security.Tag;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.model.view.StandbyView;
import io.leveret.model.view.VerificationView;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;

/** Serves /api/standby, which offers the commands of {@code leveretctl standby}. RabbitMQ has no equivalent. */
@Api
class StandbyApi {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    StandbyApi(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/standby")
    @RequiresTag(Tag.MONITORING)
    List<StandbyView> list() {
        return queries.list(ControlPath.of("standby"), StandbyView.class);
    }

    @GetMapping("/standby/{vhost}")
    @RequiresTag(Tag.MONITORING)
    StandbyView get(@PathVariable String vhost) {
        return queries.get(ControlPath.of("standby", vhost), StandbyView.class);
    }

    @PutMapping("/standby/{vhost}")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> follow(@PathVariable String vhost, @RequestBody(required = false) byte @Nullable [] body) {
        return apply("follow", "PUT", vhost, ControlPath.of("standby", vhost), body);
    }

    @PostMapping("/standby/{vhost}/promote")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> promote(@PathVariable String vhost) {
        return apply("promote", "POST", vhost, ControlPath.of("standby", vhost, "promote"), null);
    }

    @PostMapping("/standby/{vhost}/switchover")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> switchOver(
            @PathVariable String vhost, @RequestBody(required = false) byte @Nullable [] body) {
        return apply("switchover", "POST", vhost, ControlPath.of("standby", vhost, "switchover"), body);
    }

    @PostMapping("/standby/{vhost}/forget")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> removePairing(@PathVariable String vhost) {
        return apply("forget", "POST", vhost, ControlPath.of("standby", vhost, "forget"), null);
    }

    @PostMapping("/standby/{vhost}/verify")
    @RequiresTag(Tag.ADMINISTRATOR)
    VerificationView verify(@PathVariable String vhost, @RequestBody(required = false) byte @Nullable [] body) {
        return queries.query(
                ControlPath.of("standby", vhost, "verify"), JsonBody.of(body).fields(), VerificationView.class);
    }

    private ResponseEntity<Object> apply(
            String verb, String method, String vhost, ControlPath path, byte @Nullable [] body) {
        Mutation.Subject subject = new Mutation.Subject("replication", vhost, vhost, null);
        return ApiResponses.of(commands.apply(
                Mutation.action(verb, subject, method, path, JsonBody.of(body).fields())));
    }
}
