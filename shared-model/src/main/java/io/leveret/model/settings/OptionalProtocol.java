package io.leveret.model.settings;

import io.leveret.model.Plugins;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A protocol that is off by default, with one plugin for TCP and one for WebSocket. */
enum OptionalProtocol {
    STOMP(Plugins.STOMP, Plugins.WEB_STOMP),
    MQTT(Plugins.MQTT, Plugins.WEB_MQTT);

    final String plugin;
    final String webPlugin;

    OptionalProtocol(String plugin, String webPlugin) {
        this.plugin = plugin;
        this.webPlugin = webPlugin;
    }

    /** Returns the first part of the protocol's keys in {@code rabbitmq.conf}. */
    String section() {
        return name().toLowerCase(Locale.ROOT);
    }

    boolean isEnabledIn(Map<String, String> env) {
        List<String> enabled = Plugins.optionalIn(env);
        return enabled.contains(plugin) || enabled.contains(webPlugin);
    }

    /** Returns a copy of the environment in which the given protocols are off. */
    static Map<String, String> disable(Map<String, String> env, Collection<OptionalProtocol> protocols) {
        Map<String, String> result = new HashMap<>(env);
        for (OptionalProtocol protocol : protocols) {
            result.put(Plugins.OPTIONAL.get(protocol.plugin), "false");
            result.put(Plugins.OPTIONAL.get(protocol.webPlugin), "false");
        }
        return result;
    }
}
