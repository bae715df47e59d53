package io.leveret.node.control.resource.broker;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.api.MqttOperations;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.view.RetainedList;
import io.leveret.model.view.RetainedView;
import io.leveret.model.view.TailedMessage;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.mqtt.RetainedPage;
import io.leveret.node.broker.mqtt.RetainedStore;
import io.leveret.node.broker.mqtt.TopicMapping;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.view.MessageContents;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lists and deletes retained MQTT messages. Listing needs the permissions for a subscription to its filter, and
 * deleting those for a publish to its topic. Blocks the calling thread.
 */
public final class RetainedResource {
    private final ResourceContext resources;
    private final Supplier<RetainedStore> store;
    private final Supplier<TopicMapping> mapping;

    public RetainedResource(ResourceContext resources, Supplier<RetainedStore> store, Supplier<TopicMapping> mapping) {
        this.resources = resources;
        this.store = store;
        this.mapping = mapping;
    }

    public void addTo(Routes routes) {
        routes.add(MqttOperations.LIST_RETAINED, this::list).add(MqttOperations.DELETE_RETAINED, this::delete);
    }

    private HandlerResponse list(ControlRequest request) {
        String filter = request.query().getOrDefault("filter", "#");
        String count = request.query().getOrDefault("count", "100");
        refuseIfInvalid(mapping.get().validateFilter(filter));
        if (!count.matches("[1-9][0-9]{0,2}|1000")) {
            throw ControlApiException.badRequest("count must be a whole number from 1 to 1000");
        }
        String key = mapping.get().toBindingKey(filter);
        permissions(request).checkReadExchange(exchange(request), key);
        return HandlerResponse.ok(read(request.vhost(), key, request.query().get("after"), Integer.parseInt(count)));
    }

    /** Fills the page and ends it on a match, because the store's own cursor may name a topic outside the filter. */
    private RetainedList read(VhostName vhost, String bindingKey, @Nullable String after, int count) {
        List<RetainedView> messages = new ArrayList<>();
        String cursor = after;
        String lastKey = null;
        do {
            RetainedPage page = Await.result(store.get().list(vhost, bindingKey, cursor, count - messages.size()));
            for (RetainedPage.Entry entry : page.entries()) {
                messages.add(toView(entry));
                lastKey = entry.message().routingKey();
            }
            cursor = page.next();
        } while (cursor != null && messages.size() < count);
        return new RetainedList(messages, cursor == null ? null : lastKey);
    }

    private RetainedView toView(RetainedPage.Entry entry) {
        TailedMessage.Content content =
                MessageContents.of(entry.message(), entry.bodyBytes(), RetainedStore.MAX_PREVIEW_BYTES);
        return new RetainedView(
                mapping.get().toTopic(content.routingKey()),
                content.payload(),
                content.payloadEncoding(),
                entry.bodyBytes(),
                content.isCut(),
                entry.expiresAtMillis());
    }

    private HandlerResponse delete(ControlRequest request) {
        String topic = request.pathParam("topic");
        String key = mapping.get().toRoutingKey(topic);
        refuseIfInvalid(mapping.get().validateTopic(topic));
        permissions(request).checkPublish(exchange(request)).check(key);
        Await.result(store.get().delete(request.vhost(), key));
        return HandlerResponse.noContent();
    }

    private PermissionChecker permissions(ControlRequest request) {
        resources.requireWritable();
        QueueName queue = new QueueName(request.vhost(), QueueKind.MQTT_RETAINED_NAME);
        boolean hasStore = resources.requireVhost(queue.vhost()).definitions().queue(queue) != null;
        PermissionChecker permissions = resources.permissions(request);
        if (hasStore && !mapping.get().isEnabled()) {
            // This node does not know which exchange protects the messages.
            permissions.checkAdministrator("the retained store on a node without MQTT");
        }
        return permissions;
    }

    private ExchangeName exchange(ControlRequest request) {
        return new ExchangeName(request.vhost(), mapping.get().exchange());
    }

    private static void refuseIfInvalid(@Nullable String error) {
        if (error != null) {
            throw ControlApiException.badRequest(error);
        }
    }
}
