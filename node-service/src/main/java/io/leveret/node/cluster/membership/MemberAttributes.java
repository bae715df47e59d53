package io.leveret.node.cluster.membership;

import com.hazelcast.config.MemberAttributeConfig;
import io.leveret.model.NodeName;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Converts a {@link Member} to and from Hazelcast's string attributes. */
final class MemberAttributes {
    private static final String NODE = "node";
    private static final String STORE = "store";
    private static final String BOOT = "boot";
    private static final String VERSION = "version";
    private static final String TICK_TIME = "net_ticktime";
    private static final String ADDRESS_PREFIX = "address.";

    private MemberAttributes() {}

    static void write(MemberAttributeConfig attributes, Member member) {
        attributes.setAttribute(NODE, member.node().value());
        attributes.setAttribute(STORE, member.storeId().toString());
        attributes.setAttribute(BOOT, Long.toString(member.boot()));
        attributes.setAttribute(VERSION, member.version());
        attributes.setAttribute(TICK_TIME, Integer.toString(member.tickSeconds()));
        member.addresses().forEach((purpose, address) -> attributes.setAttribute(ADDRESS_PREFIX + purpose, address));
    }

    /** Returns null if the attributes do not describe a Leveret node. */
    static @Nullable Member read(Map<String, String> attributes) {
        try {
            Map<String, String> addresses = new TreeMap<>();
            attributes.forEach((key, value) -> {
                if (key.startsWith(ADDRESS_PREFIX)) {
                    addresses.put(key.substring(ADDRESS_PREFIX.length()), value);
                }
            });
            return new Member(
                    new NodeName(attributes.getOrDefault(NODE, "")),
                    UUID.fromString(attributes.getOrDefault(STORE, "")),
                    Long.parseLong(attributes.getOrDefault(BOOT, "")),
                    attributes.getOrDefault(VERSION, ""),
                    Integer.parseInt(attributes.getOrDefault(TICK_TIME, "")),
                    Map.copyOf(addresses));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
