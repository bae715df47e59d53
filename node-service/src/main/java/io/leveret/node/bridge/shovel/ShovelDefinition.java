package io.leveret.node.bridge.shovel;

import io.leveret.model.VhostName;
import io.leveret.model.definition.Creator;
import io.leveret.node.bridge.plan.AckMode;
import io.leveret.node.bridge.plan.ApiAddress;
import io.leveret.node.bridge.plan.BridgeEndpoints;
import io.leveret.node.bridge.plan.BridgePermissions;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.Declarations;
import io.leveret.node.bridge.plan.MessageTransformer;
import io.leveret.node.bridge.plan.SourceSettings;
import io.leveret.node.bridge.plan.SourceSpec;
import io.leveret.node.bridge.plan.TargetSettings;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The definition of one shovel, from its runtime parameter or from a node's configuration.
 *
 * @param creator the user whose permissions apply in this cluster; null for the CLI, which is unrestricted
 * @param consumerTag the consumer tag at the source; empty for a generated one
 * @param isPaused whether an operator has paused the shovel
 * @param definitionsApi the API from which the source cluster's definitions are imported; null to import none
 * @param file the local file that defines a static shovel; null for a dynamic shovel, which is a parameter
 */
public record ShovelDefinition(
        VhostName vhost,
        String name,
        @Nullable Creator creator,
        SourceSettings source,
        String consumerTag,
        TargetSettings target,
        ShovelPublishOptions options,
        AckMode ackMode,
        int reconnectSeconds,
        boolean isPaused,
        @Nullable ApiAddress definitionsApi,
        @Nullable String file,
        Declarations sourceDeclarations,
        Declarations targetDeclarations)
        implements BridgePlan {
    ShovelDefinition asStatic(String newFile, Declarations extraAtSource, Declarations extraAtTarget) {
        return new ShovelDefinition(
                vhost,
                name,
                creator,
                source,
                consumerTag,
                target,
                options,
                ackMode,
                reconnectSeconds,
                isPaused,
                definitionsApi,
                newFile,
                sourceDeclarations.prepend(extraAtSource),
                targetDeclarations.prepend(extraAtTarget));
    }

    /** Returns the type as named in the API: {@code static} or {@code dynamic}. */
    String type() {
        return file == null ? "dynamic" : "static";
    }

    @Override
    public boolean isNodeLocal() {
        return file != null;
    }

    /** Returns the source queue, or null if the source is an exchange. */
    @Nullable
    String sourceQueue() {
        return source.spec() instanceof SourceSpec.Queue queue ? queue.name() : null;
    }

    /** Returns the source exchange, or null if the source is a queue. */
    SourceSpec.@Nullable Exchange sourceExchange() {
        return source.spec() instanceof SourceSpec.Exchange exchange ? exchange : null;
    }

    @Override
    public Label label() {
        return new Label(Kind.SHOVEL, vhost, name, "");
    }

    @Override
    public String displayName() {
        return "shovel '" + name + "' in vhost '" + vhost + "'";
    }

    @Override
    public String connectionName() {
        return "Shovel " + name;
    }

    @Override
    public @Nullable Creator sourceUser() {
        return creator;
    }

    @Override
    public @Nullable Creator targetUser() {
        return creator;
    }

    /** Importing definitions requires an administrator, because they include users and permissions. */
    @Override
    public void checkCreatorPermissions(BridgePermissions permissions) {
        if (definitionsApi != null) {
            permissions.checkerFor(creator).checkAdministrator("src-definitions-uri");
        }
        if (options.properties().get("user_id") instanceof String userId
                && target.addresses().stream().anyMatch(BrokerAddress::isLocal)) {
            permissions.checkerFor(creator).checkUserId(userId);
        }
    }

    @Override
    public MessageTransformer transformer(BridgeEndpoints endpoints) {
        return new ShovelTransformer(target, options, options.addsForwardHeaders() ? headerEntry(endpoints) : null);
    }

    /** Returns this shovel's entry for the {@code x-shovelled} header. */
    private Map<String, Object> headerEntry(BridgeEndpoints endpoints) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("shovelled-by", endpoints.clusterName());
        entry.put("shovel-type", type());
        entry.put("shovel-name", name);
        entry.put("shovel-vhost", vhost.value());
        entry.put("src-uri", endpoints.source().redactedUri());
        entry.put("dest-uri", endpoints.target().redactedUri());
        putIfNotNull(entry, "src-queue", sourceQueue());
        SourceSpec.Exchange exchange = sourceExchange();
        putIfNotNull(entry, "src-exchange", exchange == null ? null : exchange.name());
        putIfNotNull(entry, "src-exchange-key", exchange == null ? null : exchange.bindingKey());
        putIfNotNull(entry, "dest-queue", target.queue());
        putIfNotNull(entry, "dest-exchange", target.exchange());
        putIfNotNull(entry, "dest-exchange-key", options.routingKey());
        return entry;
    }

    private static void putIfNotNull(Map<String, Object> entry, String key, @Nullable String value) {
        if (value != null) {
            entry.put(key, value);
        }
    }
}
