package io.leveret.admin.exchange;

import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.Mutation;
import io.leveret.model.control.ExchangeDeclaration;
import io.leveret.model.control.PublishRequest;

/** Builds exchange mutations for the HTTP API and the management UI. */
final class ExchangeMutations {
    private static final String KIND = "exchange";

    private ExchangeMutations() {}

    static ControlPath path(String vhost, String name) {
        return ControlPath.of("exchanges", vhost, name);
    }

    /**
     * Returns the path of a page of an exchange's outgoing bindings, filtered by destination or routing key. The list
     * is paged because there may be one binding per queue.
     */
    static ControlPath bindingsPage(ControlPath exchange, String filter, int page) {
        return exchange.plus("bindings", "source", "page")
                .with("page", Integer.toString(page))
                .with("text", filter);
    }

    static Mutation declare(String vhost, String name, ExchangeDeclaration declaration) {
        return Mutation.put(KIND, vhost, name, path(vhost, name), declaration);
    }

    static Mutation delete(String vhost, String name, boolean ifUnused) {
        Mutation delete = Mutation.delete(KIND, vhost, name, path(vhost, name));
        return ifUnused ? delete.with("if-unused", "true") : delete;
    }

    static Mutation publish(String vhost, String name, PublishRequest request) {
        return Mutation.action(
                "publish to",
                new Mutation.Subject(KIND, vhost, name, null),
                "POST",
                path(vhost, name).plus("publish"),
                request);
    }
}
