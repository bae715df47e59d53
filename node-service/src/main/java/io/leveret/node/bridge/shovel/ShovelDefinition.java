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
 * What one shovel does, from its runtime parameter or from the configuration of a node.
 *
 * @param creator whose permissions count at the ends in this cluster; null for the operator, who may do everything
 * @param isPaused an operator has paused it
 * @param definitions where the definitions of the source's cluster are to be had; null: they do not follow
 * @param file the file of this node that defines a static shovel; null for a dynamic one, which is a parameter
 */
public record ShovelDefinition(
        VhostName vhost,
        String name,
        @Nullable Creator creator,
        SourceSettings from,
        TargetSettings to,
        ShovelPublishOptions changes,
        AckMode ackMode,
        int reconnectSeconds,
        boolean isPaused,
        @Nullable ApiAddress definitions,
        @Nullable String file,
        Declarations atSource,
        Declarations atTarget)
        implements BridgePlan {
    ShovelDefinition definedIn(String newFile, Declarations source, Declarations target) {
        return new ShovelDefinition(
                vhost,
                name,
                creator,
                from,
                to,
                changes,
                ackMode,
                reconnectSeconds,
                isPaused,
                definitions,
                newFile,
                atSource.after(source),
                atTarget.after(target));
    }

    /** The word of the API: {@code static} or {@code dynamic}. */
    String type() {
        return file == null ? "dynamic" : "static";
    }

    @Override
    public boolean isOfThisNode() {
        return file != null;
    }

    /** The queue at the source; null when there is an exchange. */
    @Nullable
    String sourceQueue() {
        return from.place() instanceof SourceSpec.Queue queue ? queue.name() : null;
    }

    /** The exchange at the source; null when there is a queue. */
    SourceSpec.@Nullable Exchange sourceExchange() {
        return from.place() instanceof SourceSpec.Exchange exchange ? exchange : null;
    }

    @Override
    public Label label() {
        return new Label(Kind.SHOVEL, vhost, name, "");
    }

    @Override
    public String shown() {
        return "shovel '" + name + "' in vhost '" + vhost + "'";
    }

    @Override
    public String connectionName() {
        return "Shovel " + name;
    }

    @Override
    public @Nullable Creator reader() {
        return creator;
    }

    @Override
    public @Nullable Creator writer() {
        return creator;
    }

    /** A link to an active cluster imports users and permissions from there. */
    @Override
    public void checkAuthor(BridgePermissions rights) {
        if (definitions != null) {
            rights.of(creator).administer("src-definitions-uri");
        }
        if (changes.properties().get("user_id") instanceof String userId
                && to.addresses().stream().anyMatch(BrokerAddress::isLocal)) {
            rights.of(creator).publishAs(userId);
        }
    }

    @Override
    public MessageTransformer stamp(BridgeEndpoints route) {
        return new ShovelTransformer(to, changes, changes.isNamingShovel() ? entry(route) : null);
    }

    /** What the header {@code x-shovelled} tells of this shovel. */
    private Map<String, Object> entry(BridgeEndpoints route) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("shovelled-by", route.clusterName());
        entry.put("shovel-type", type());
        entry.put("shovel-name", name);
        entry.put("shovel-vhost", vhost.value());
        entry.put("src-uri", route.from().shown());
        entry.put("dest-uri", route.to().shown());
        putIfKnown(entry, "src-queue", sourceQueue());
        SourceSpec.Exchange exchange = sourceExchange();
        putIfKnown(entry, "src-exchange", exchange == null ? null : exchange.name());
        putIfKnown(entry, "src-exchange-key", exchange == null ? null : exchange.bindingKey());
        putIfKnown(entry, "dest-queue", to.queue());
        putIfKnown(entry, "dest-exchange", to.exchange());
        putIfKnown(entry, "dest-exchange-key", changes.routingKey());
        return entry;
    }

    private static void putIfKnown(Map<String, Object> entry, String key, @Nullable String value) {
        if (value != null) {
            entry.put(key, value);
        }
    }
}
