package io.leveret.node.bridge.shovel;

import io.leveret.model.ShortString;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.ParameterExtension;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.bridge.plan.AckMode;
import io.leveret.node.bridge.plan.ApiAddress;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.BrokerAddress.InvalidAddressException;
import io.leveret.node.bridge.plan.Declarations;
import io.leveret.node.bridge.plan.SourceSettings;
import io.leveret.node.bridge.plan.SourceSpec;
import io.leveret.node.bridge.plan.TargetSettings;
import io.leveret.node.broker.definitions.Feature;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Parses the value of a {@code shovel} parameter, and collects all validation errors. An instance is used once. */
public final class ShovelReader {
    /** The component name of the runtime parameters that define shovels. */
    public static final String COMPONENT = ParameterDefinition.SHOVEL;

    /** The key that marks a shovel as paused by an operator. RabbitMQ has no such key. */
    public static final String PAUSED = ParameterExtension.PAUSED.key();

    private static final int DEFAULT_PREFETCH = 1000;
    private static final int MAX_PREFETCH = 65_535;
    private static final int DEFAULT_RECONNECT_SECONDS = 5;
    private static final String AMQP_091 = "amqp091";
    /** The protocol of an endpoint in this cluster. Only the vhost of its URI matters. */
    private static final String LOCAL = "local";

    private static final String DEFINITIONS_URI_KEY = ParameterExtension.SRC_DEFINITIONS_URI.key();

    /** Maps legacy key names to their current names. */
    private static final Map<String, String> LEGACY_KEYS = Map.of(
            "prefetch-count", "src-prefetch-count",
            "delete-after", "src-delete-after",
            "publish-properties", "dest-publish-properties",
            "add-forward-headers", "dest-add-forward-headers",
            "add-timestamp-header", "dest-add-timestamp-header");

    /** The keys that RabbitMQ 4 added. */
    private static final Set<String> RABBITMQ_4_KEYS = Set.of("src-consumer-name", "internal", "internal_owner");

    /** The keys of RabbitMQ 3.13. Any other key belongs in {@link ParameterExtension}. */
    private static final Set<String> KNOWN_KEYS = Set.of(
            "src-protocol",
            "src-uri",
            "src-queue",
            "src-queue-args",
            "src-exchange",
            "src-exchange-key",
            "src-consumer-args",
            "src-prefetch-count",
            "src-delete-after",
            "dest-protocol",
            "dest-uri",
            "dest-queue",
            "dest-queue-args",
            "dest-exchange",
            "dest-exchange-key",
            "dest-publish-properties",
            "dest-add-forward-headers",
            "dest-add-timestamp-header",
            "ack-mode",
            "reconnect-delay");

    private final ParameterDefinition parameter;
    private final Map<String, Object> values = new HashMap<>();
    private final List<String> errors = new ArrayList<>();

    private ShovelReader(ParameterDefinition parameter) {
        this.parameter = parameter;
    }

    /** Validates the parameter. Returns one message per error, or an empty list if it is valid. */
    public static List<String> validate(ParameterDefinition parameter) {
        ShovelReader reader = new ShovelReader(parameter);
        reader.read();
        return List.copyOf(reader.errors);
    }

    /** Parses the parameter. Returns null if it is invalid, which can happen if another version has stored it. */
    public static @Nullable ShovelDefinition read(ParameterDefinition parameter) {
        ShovelReader reader = new ShovelReader(parameter);
        ShovelDefinition shovel = reader.read();
        return reader.errors.isEmpty() ? shovel : null;
    }

    /** Returns whether the parameter is a shovel that needs {@link Feature#LOCAL_SHOVELS}. */
    public static boolean needsFeatureFlag(ParameterDefinition parameter) {
        return parameter.component().equals(COMPONENT)
                && parameter.value() instanceof Map<?, ?> value
                && (LOCAL.equals(value.get("src-protocol"))
                        || LOCAL.equals(value.get("dest-protocol"))
                        || RABBITMQ_4_KEYS.stream().anyMatch(value::containsKey));
    }

    private ShovelDefinition read() {
        if (parameter.value() instanceof Map<?, ?> raw) {
            new TreeMap<>(raw).forEach((key, value) -> {
                String name = LEGACY_KEYS.getOrDefault(String.valueOf(key), String.valueOf(key));
                if (KNOWN_KEYS.contains(name)
                        || ParameterExtension.of(COMPONENT, name).isPresent()) {
                    values.putIfAbsent(name, value);
                } else {
                    errors.add("Key \"" + key + "\" is not known in " + parameter.name());
                }
            });
        } else {
            errors.add("the value of a shovel must be an object");
        }
        checkMutuallyExclusive("src-exchange", "src-queue");
        if (!values.containsKey("src-exchange") && !values.containsKey("src-queue")) {
            errors.add("Must specify 'src-exchange' or 'src-queue'");
        }
        checkMutuallyExclusive("dest-exchange", "dest-queue");
        AckMode mode = readAckMode();
        TargetSettings target = new TargetSettings(
                readAddresses("dest-uri", "dest-protocol"),
                readName("dest-queue"),
                readName("dest-exchange"),
                readObject("dest-queue-args"),
                false);
        ShovelPublishOptions options = new ShovelPublishOptions(
                readName("dest-exchange-key"),
                readProperties(),
                readFlag("dest-add-forward-headers"),
                readFlag("dest-add-timestamp-header"));
        return new ShovelDefinition(
                parameter.vhost(),
                parameter.name(),
                parameter.creator(),
                readSource(mode),
                Objects.requireNonNullElse(readName("src-consumer-name"), ""),
                target,
                options,
                mode,
                (int) readNumber("reconnect-delay", DEFAULT_RECONNECT_SECONDS, 0, Integer.MAX_VALUE),
                readFlag(PAUSED),
                readDefinitionsApi(),
                null,
                readPredeclared("src-predeclared", "src-queue"),
                readPredeclared("dest-predeclared", "dest-queue"));
    }

    private Declarations readPredeclared(String flagKey, String queueKey) {
        return readFlag(flagKey) && values.get(queueKey) instanceof String queue && !queue.isEmpty()
                ? new Declarations(List.of(new Declarations.PredeclaredQueueStep(queue)))
                : Declarations.NONE;
    }

    private @Nullable ApiAddress readDefinitionsApi() {
        String raw = readString(DEFINITIONS_URI_KEY);
        if (raw != null && !QueueKind.STANDBY_NAME.equals(values.get("src-queue"))) {
            errors.add(DEFINITIONS_URI_KEY + " needs the src-queue " + QueueKind.STANDBY_NAME);
        }
        try {
            return raw == null ? null : new ApiAddress(raw);
        } catch (IllegalArgumentException e) {
            errors.add(DEFINITIONS_URI_KEY + " " + e.getMessage());
            return null;
        }
    }

    private void checkMutuallyExclusive(String first, String second) {
        if (values.containsKey(first) && values.containsKey(second)) {
            errors.add("Cannot specify '" + first + "' and '" + second + "'");
        }
    }

    private SourceSettings readSource(AckMode mode) {
        long prefetch = readNumber("src-prefetch-count", DEFAULT_PREFETCH, 0, MAX_PREFETCH);
        String queue = readName("src-queue");
        Map<String, Object> arguments = readObject("src-queue-args");
        SourceSpec spec = queue != null
                ? new SourceSpec.Queue(queue, true, false, arguments)
                : new SourceSpec.Exchange(
                        Objects.requireNonNullElse(readName("src-exchange"), ""),
                        Objects.requireNonNullElse(readName("src-exchange-key"), ""),
                        arguments);
        return new SourceSettings(
                readAddresses("src-uri", "src-protocol"),
                spec,
                readObject("src-consumer-args"),
                prefetch == 0 ? DEFAULT_PREFETCH : (int) prefetch,
                readMessageLimit(mode),
                false);
    }

    private Map<String, Object> readProperties() {
        Map<String, Object> properties = readObject("dest-publish-properties");
        for (String name : new TreeSet<>(properties.keySet())) {
            String error = ShovelTransformer.validateProperty(name, properties.get(name));
            if (error != null) {
                errors.add(error);
            }
        }
        return properties;
    }

    private AckMode readAckMode() {
        Object raw = values.getOrDefault("ack-mode", AckMode.ON_CONFIRM.parameterValue());
        for (AckMode mode : AckMode.values()) {
            if (mode.parameterValue().equals(raw)) {
                return mode;
            }
        }
        errors.add("ack-mode must be on-confirm, on-publish or no-ack, actually was " + raw);
        return AckMode.ON_CONFIRM;
    }

    private long readMessageLimit(AckMode mode) {
        Object raw = values.getOrDefault("src-delete-after", "never");
        if ("never".equals(raw)) {
            return SourceSettings.UNLIMITED;
        } else if ("queue-length".equals(raw)) {
            return SourceSettings.QUEUE_LENGTH;
        } else if (raw instanceof Number number && isIntegral(number) && number.longValue() >= 0) {
            if (mode == AckMode.NO_ACK) {
                errors.add("src-delete-after cannot be a number when ack-mode is no-ack");
            }
            return number.longValue();
        }
        errors.add("src-delete-after must be never, queue-length or a number from 0, actually was " + raw);
        return SourceSettings.UNLIMITED;
    }

    private List<BrokerAddress> readAddresses(String uriKey, String protocolKey) {
        Object protocol = values.getOrDefault(protocolKey, AMQP_091);
        if (LOCAL.equals(protocol)) {
            return readAddresses(uriKey).stream().map(BrokerAddress::asLocal).toList();
        } else if (!AMQP_091.equals(protocol)) {
            errors.add(protocolKey + " must be amqp091 or local: this broker has no shovels for other protocols");
        }
        return readAddresses(uriKey);
    }

    private List<BrokerAddress> readAddresses(String key) {
        Object raw = values.get(key);
        if (raw == null) {
            errors.add("Key \"" + key + "\" not found in " + parameter.name());
            return List.of();
        }
        List<?> uris = raw instanceof List<?> list ? list : List.of(raw);
        if (uris.isEmpty()) {
            errors.add(key + " must have at least one URI");
        }
        List<BrokerAddress> addresses = new ArrayList<>();
        for (Object uri : uris) {
            try {
                addresses.add(BrokerAddress.parse(String.valueOf(uri)));
            } catch (InvalidAddressException | IllegalArgumentException e) {
                errors.add(key + " " + e.getMessage());
            }
        }
        return List.copyOf(addresses);
    }

    private @Nullable String readString(String key) {
        Object raw = values.get(key);
        if (raw instanceof String text) {
            return text;
        }
        if (!values.containsKey(key)) {
            return null;
        }
        errors.add(key + " must be a string, actually was " + raw);
        return null;
    }

    private @Nullable String readName(String key) {
        String name = readString(key);
        if (name != null && !ShortString.fits(name)) {
            errors.add(key + " is longer than " + ShortString.BYTES_MAX + " bytes");
        }
        return name;
    }

    private boolean readFlag(String key) {
        Object raw = values.getOrDefault(key, false);
        if (raw instanceof Boolean flag) {
            return flag;
        }
        errors.add(key + " must be true or false, actually was " + raw);
        return false;
    }

    private static boolean isIntegral(Number number) {
        return number.doubleValue() == number.longValue();
    }

    private long readNumber(String key, long defaultValue, long min, long max) {
        Object raw = values.getOrDefault(key, defaultValue);
        if (raw instanceof Number number
                && isIntegral(number)
                && number.longValue() >= min
                && number.longValue() <= max) {
            return number.longValue();
        }
        errors.add(key + " must be a number from " + min + " to " + max + ", actually was " + raw);
        return defaultValue;
    }

    @SuppressWarnings("unchecked") // the keys of JSON objects are strings
    private Map<String, Object> readObject(String key) {
        Object raw = values.getOrDefault(key, Map.of());
        if (raw instanceof Map<?, ?> map) {
            return (Map<String, Object>) map;
        }
        // An empty list is accepted, because some languages serialize an empty object that way.
        if (!(raw instanceof List<?> list) || !list.isEmpty()) {
            errors.add(key + " must be an object, actually was " + raw);
        }
        return Map.of();
    }
}
