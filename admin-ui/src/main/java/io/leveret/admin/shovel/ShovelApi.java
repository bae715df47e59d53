package io.leveret.admin.shovel;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.model.api.BridgeOperations;
import io.leveret.model.api.ParameterOperations;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;

/** Serves /api/shovels, the status of shovels. */
@Api
class ShovelApi {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    ShovelApi(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/shovels/vhost/{vhost}/{name}")
    Object shovel(@PathVariable String vhost, @PathVariable String name) {
        return queries.get(BridgeOperations.SHOVELS_IN_VHOST.at(vhost)).stream()
                .filter(shovel -> shovel.name().equals(name))
                .findFirst()
                .orElseThrow(ApiException::notFound);
    }

    @DeleteMapping("/shovels/vhost/{vhost}/{name}")
    ResponseEntity<Object> delete(@PathVariable String vhost, @PathVariable String name) {
        return ApiResponses.of(commands.apply(ParameterOperations.CLEAR.at("shovel", vhost, name)));
    }

    @DeleteMapping("/shovels/vhost/{vhost}/{name}/restart")
    ResponseEntity<Object> restart(@PathVariable String vhost, @PathVariable String name) {
        return ApiResponses.of(commands.apply(BridgeOperations.RESTART_SHOVEL.at(vhost, name)));
    }
}
