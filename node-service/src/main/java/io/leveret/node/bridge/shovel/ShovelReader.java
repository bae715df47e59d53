package io.leveret.node.bridge.shovel;

import io.leveret.model.ShortString;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.bridge.plan.AckMode;
import io.leveret.node.bridge.plan.ApiAddress;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.BrokerAddress.InvalidAddressException;
import io.leveret.node.bridge.plan.Declarations;
import io.leveret.node.bridge.plan.SourceSettings;
import io.leveret.node.bridge.plan.SourceSpec;
import io.leveret.node.bridge.plan.TargetSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads the value of a {@code shovel} parameter, and collects everything that is wrong with it. Used once. */
public final class ShovelReader {
    /** The component of the parameters. */
    public static final String COMPONENT = "shovel";

    /** The key of a shovel that an operator has paused. RabbitMQ has no such key. */
    public static final String PAUSED = "paused";

    private static final int PREFETCH = 1000;
    private static final int PREFETCH_MAX = 65_535;
    private static final int RECONNECT_SECONDS = 5;
    private static final String AMQP_091 = "amqp091";
    private static final String DEFINITIONS = "src-definitions-uri";

    /** Older names of some keys. */
    private static final Map<String, String> FORMER = Map.of(
            "prefetch-count", "src-prefetch-count",
            "delete-after", "src-delete-after",
            "publish-properties", "dest-publish-properties",
            "add-forward-headers", "dest-add-forward-headers",
            "add-timestamp-header", "dest-add-timestamp-header");

    private static final Set<String> KNOWN = Set.of(
            "src-protocol",
            "src-uri",
            "src-queue",
            "src-queue-args",
            "src-exchange",
            "src-exchange-key",
            "src-consumer-args",
            "src-prefetch-count",
            "src-delete-after",
            "src-predeclared",
            DEFINITIONS,
            "dest-protocol",
            "dest-uri",
            "dest-queue",
            "dest-queue-args",
            "dest-predeclared",
            "dest-exchange",
            "dest-exchange-key",
            "dest-publish-properties",
            "dest-add-forward-headers",
            "dest-add-timestamp-header",
            "ack-mode",
            "reconnect-delay",
            PAUSED);

    private final ParameterDefinition parameter;
    private final Map<String, Object> values = new HashMap<>();
    private final List<String> faults = new ArrayList<>();

    private ShovelReader(ParameterDefinition parameter) {
        this.parameter = parameter;
    }

    /** What is wrong with the value, one sentence each; empty when the shovel can run. */
    public static List<String> faults(ParameterDefinition parameter) {
        ShovelReader reader = new ShovelReader(parameter);
        reader.read();
        return List.copyOf(reader.faults);
    }

    /** @return null when the value is not valid: it came from metadata of another version */
    public static @Nullable ShovelDefinition read(ParameterDefinition parameter) {
        ShovelReader reader = new ShovelReader(parameter);
        ShovelDefinition shovel = reader.read();
        return reader.faults.isEmpty() ? shovel : null;
    }

    private ShovelDefinition read() {
        if (parameter.value() instanceof Map<?, ?> given) {
            new TreeMap<>(given).forEach((key, value) -> {
                String name = FORMER.getOrDefault(String.valueOf(key), String.valueOf(key));
                if (KNOWN.contains(name)) {
                    values.putIfAbsent(name, value);
                } else {
                    faults.add("Key \"" + key + "\" is not known in " + parameter.name());
                }
            });
        } else {
            faults.add("the value of a shovel must be an object");
        }
        oneOf("src-exchange", "src-queue");
        if (!values.containsKey("src-exchange") && !values.containsKey("src-queue")) {
            faults.add("Must specify 'src-exchange' or 'src-queue'");
        }
        oneOf("dest-exchange", "dest-queue");
        protocol("src-protocol");
        protocol("dest-protocol");
        AckMode mode = ackMode();
        TargetSettings to = new TargetSettings(
                addresses("dest-uri"), name("dest-queue"), name("dest-exchange"), object("dest-queue-args"), false);
        ShovelPublishOptions changes = new ShovelPublishOptions(
                name("dest-exchange-key"),
                properties(),
                flag("dest-add-forward-headers"),
                flag("dest-add-timestamp-header"));
        return new ShovelDefinition(
                parameter.vhost(),
                parameter.name(),
                parameter.creator(),
                from(mode),
                to,
                changes,
                mode,
                (int) number("reconnect-delay", RECONNECT_SECONDS, 0, Integer.MAX_VALUE),
                flag(PAUSED),
                definitions(),
                null,
                expected("src-predeclared", "src-queue"),
                expected("dest-predeclared", "dest-queue"));
    }

    private Declarations expected(String flag, String queueKey) {
        return flag(flag) && values.get(queueKey) instanceof String queue && !queue.isEmpty()
                ? new Declarations(List.of(new Declarations.PredeclaredQueueStep(queue)))
                : Declarations.NONE;
    }

    private @Nullable ApiAddress definitions() {
        String given = text(DEFINITIONS);
        if (given != null && !QueueKind.STANDBY_NAME.equals(values.get("src-queue"))) {
            faults.add(DEFINITIONS + " needs the src-queue " + QueueKind.STANDBY_NAME);
        }
        try {
            return given == null ? null : new ApiAddress(given);
        } catch (IllegalArgumentException e) {
            faults.add(DEFINITIONS + " " + e.getMessage());
            return null;
        }
    }

    private void oneOf(String first, String second) {
        if (values.containsKey(first) && values.containsKey(second)) {
            faults.add("Cannot specify '" + first + "' and '" + second + "'");
        }
    }

    private void protocol(String key) {
        if (!AMQP_091.equals(values.getOrDefault(key, AMQP_091))) {
            faults.add(key + " must be " + AMQP_091 + ": this broker has no shovels for other protocols");
        }
    }

    private SourceSettings from(AckMode mode) {
        long prefetch = number("src-prefetch-count", PREFETCH, 0, PREFETCH_MAX);
        String queue = name("src-queue");
        Map<String, Object> arguments = object("src-queue-args");
        SourceSpec place = queue != null
                ? new SourceSpec.Queue(queue, true, false, arguments)
                : new SourceSpec.Exchange(
                        Objects.requireNonNullElse(name("src-exchange"), ""),
                        Objects.requireNonNullElse(name("src-exchange-key"), ""),
                        arguments);
        return new SourceSettings(
                addresses("src-uri"),
                place,
                object("src-consumer-args"),
                prefetch == 0 ? PREFETCH : (int) prefetch,
                messagesMax(mode),
                false);
    }

    private Map<String, Object> properties() {
        Map<String, Object> properties = object("dest-publish-properties");
        for (String each : new TreeSet<>(properties.keySet())) {
            String fault = ShovelTransformer.fault(each, properties.get(each));
            if (fault != null) {
                faults.add(fault);
            }
        }
        return properties;
    }

    private AckMode ackMode() {
        Object given = values.getOrDefault("ack-mode", AckMode.ON_CONFIRM.word());
        for (AckMode each : AckMode.values()) {
            if (each.word().equals(given)) {
                return each;
            }
        }
        faults.add("ack-mode must be on-confirm, on-publish or no-ack, actually was " + given);
        return AckMode.ON_CONFIRM;
    }

    private long messagesMax(AckMode mode) {
        Object given = values.getOrDefault("src-delete-after", "never");
        if ("never".equals(given)) {
            return SourceSettings.FOREVER;
        } else if ("queue-length".equals(given)) {
            return SourceSettings.QUEUE_LENGTH;
        } else if (given instanceof Number number && isWhole(number) && number.longValue() >= 0) {
            if (mode == AckMode.NO_ACK) {
                faults.add("src-delete-after cannot be a number when ack-mode is no-ack");
            }
            return number.longValue();
        }
        faults.add("src-delete-after must be never, queue-length or a number from 0, actually was " + given);
        return SourceSettings.FOREVER;
    }

    private List<BrokerAddress> addresses(String key) {
        Object given = values.get(key);
        if (given == null) {
            faults.add("Key \"" + key + "\" not found in " + parameter.name());
            return List.of();
        }
        List<?> texts = given instanceof List<?> list ? list : List.of(given);
        if (texts.isEmpty()) {
            faults.add(key + " must have at least one URI");
        }
        List<BrokerAddress> addresses = new ArrayList<>();
        for (Object each : texts) {
            try {
                addresses.add(BrokerAddress.parse(String.valueOf(each)));
            } catch (InvalidAddressException | IllegalArgumentException e) {
                faults.add(key + " " + e.getMessage());
            }
        }
        return List.copyOf(addresses);
    }

    private @Nullable String text(String key) {
        Object given = values.get(key);
        if (given instanceof String text) {
            return text;
        }
        if (!values.containsKey(key)) {
            return null;
        }
        faults.add(key + " must be a string, actually was " + given);
        return null;
    }

    private @Nullable String name(String key) {
        String name = text(key);
        if (name != null && !ShortString.fits(name)) {
            faults.add(key + " is longer than " + ShortString.BYTES_MAX + " bytes");
        }
        return name;
    }

    private boolean flag(String key) {
        Object given = values.getOrDefault(key, false);
        if (given instanceof Boolean flag) {
            return flag;
        }
        faults.add(key + " must be true or false, actually was " + given);
        return false;
    }

    private static boolean isWhole(Number number) {
        return number.doubleValue() == number.longValue();
    }

    private long number(String key, long otherwise, long min, long max) {
        Object given = values.getOrDefault(key, otherwise);
        if (given instanceof Number number
                && isWhole(number)
                && number.longValue() >= min
                && number.longValue() <= max) {
            return number.longValue();
        }
        faults.add(key + " must be a number from " + min + " to " + max + ", actually was " + given);
        return otherwise;
    }

    @SuppressWarnings("unchecked") // the keys of JSON objects are strings
    private Map<String, Object> object(String key) {
        Object given = values.getOrDefault(key, Map.of());
        if (given instanceof Map<?, ?> map) {
            return (Map<String, Object>) map;
        }
        // Some languages write an empty object as an empty list.
        if (!(given instanceof List<?> list) || !list.isEmpty()) {
            faults.add(key + " must be an object, actually was " + given);
        }
        return Map.of();
    }
}
