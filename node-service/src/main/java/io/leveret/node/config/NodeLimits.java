package io.leveret.node.config;

import io.leveret.model.ByteSize;
import io.leveret.model.Values;
import io.leveret.node.clients.ConsumerLimits;
import io.leveret.node.clients.ServerLimits;
import io.leveret.node.runtime.DiskSpaceMonitor;
import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.MemoryMonitor;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A node's limits and alarm thresholds, read from environment variables named after RabbitMQ's settings. A threshold is
 * a size ({@code 2GB}) or, with a decimal point, a fraction of the machine's memory ({@code 0.4}). Null means the
 * default.
 *
 * @param totalMemoryBytes overrides the machine's memory size; 0 to detect it
 * @param channelMax maximum number of channels per connection, offered to clients
 * @param eventLoops the number of threads for connections and queues
 * @param warmUpMessages the number of messages the node sends to itself before it starts
 * @param stopSyncTimeout how long a planned stop waits for mirrors that are being synchronised
 */
public record NodeLimits(
        ServerLimits server,
        int channelMax,
        @Nullable String memoryHighWatermark,
        @Nullable String diskFreeLimit,
        long totalMemoryBytes,
        int eventLoops,
        int warmUpMessages,
        Duration stopSyncTimeout) {
    private static final String MEMORY_WATERMARK = "LEVERET_VM_MEMORY_HIGH_WATERMARK";
    private static final String DISK_FREE_LIMIT = "LEVERET_DISK_FREE_LIMIT";
    private static final int DEFAULT_CHANNELS = 2047;
    private static final int MAX_CHANNELS = 65_535;
    private static final int MAX_PREFETCH = 65_535;
    private static final int MAX_EVENT_LOOPS = 1024;
    private static final int MAX_WARM_UP_MESSAGES = 1_000_000;
    /** Default wait for mirror synchronisation at shutdown. Leaves time for the handover within a 60 s stop timeout. */
    private static final int DEFAULT_STOP_SYNC_SECONDS = 20;

    /** Reads the limits for the given maximum heap size. Throws {@link ConfigException} if a setting is invalid. */
    static NodeLimits of(Map<String, String> environment, long heapBytes) {
        EnvironmentSettings env = new EnvironmentSettings(environment);
        ServerLimits defaults = ServerLimits.defaults(heapBytes);
        long maxChannels = number(env, "LEVERET_CHANNEL_MAX", DEFAULT_CHANNELS, 0, MAX_CHANNELS);
        long maxMessageBytes =
                number(env, "LEVERET_MAX_MESSAGE_SIZE", defaults.maxMessageBytes(), 1, ServerLimits.BODY_BYTES_LIMIT);
        NodeLimits limits = new NodeLimits(
                new ServerLimits(
                        number(env, "LEVERET_CONNECTION_MAX", -1, 0, Integer.MAX_VALUE),
                        number(env, "LEVERET_CHANNEL_MAX_PER_NODE", -1, 0, Integer.MAX_VALUE),
                        (int) maxMessageBytes,
                        defaults.maxClientBytes(),
                        new ConsumerLimits(
                                number(env, "LEVERET_CONSUMER_MAX_PER_CHANNEL", -1, 0, Integer.MAX_VALUE),
                                (int) number(env, "LEVERET_DEFAULT_CONSUMER_PREFETCH", 0, 0, MAX_PREFETCH),
                                (int) number(env, "LEVERET_DEFAULT_CHANNEL_PREFETCH", 0, 0, MAX_PREFETCH))),
                maxChannels == 0 ? MAX_CHANNELS : (int) maxChannels,
                env.optional(MEMORY_WATERMARK),
                env.optional(DISK_FREE_LIMIT),
                number(env, "LEVERET_TOTAL_MEMORY", 0, 1, Long.MAX_VALUE),
                (int) number(env, "LEVERET_EVENT_LOOPS", EventLoops.defaultCount(), 1, MAX_EVENT_LOOPS),
                (int) number(env, "LEVERET_WARM_UP_MESSAGES", 0, 0, MAX_WARM_UP_MESSAGES),
                Duration.ofSeconds(
                        number(env, "LEVERET_STOP_SYNC_SECONDS", DEFAULT_STOP_SYNC_SECONDS, 0, Integer.MAX_VALUE)));
        parseWatermark(MEMORY_WATERMARK, limits.memoryHighWatermark, 1, 1);
        parseWatermark(DISK_FREE_LIMIT, limits.diskFreeLimit, 1, Long.MAX_VALUE);
        return limits;
    }

    static long number(EnvironmentSettings env, String name, long fallback, long min, long max) {
        String value = env.optional(name);
        if (value == null || (fallback < 0 && value.equals("infinity"))) {
            return fallback;
        }
        OptionalLong number = ByteSize.parseVariable(value);
        if (number.isEmpty() || number.getAsLong() < min || number.getAsLong() > max) {
            throw new ConfigException(name + ": " + Values.invalid("number", value, min + " to " + max));
        }
        return number.getAsLong();
    }

    /** Applies the configured thresholds. Unset thresholds keep their defaults. */
    public void applyTo(MemoryMonitor memory, DiskSpaceMonitor disk) {
        long machineBytes = totalMemoryBytes > 0 ? totalMemoryBytes : memory.physicalBytes();
        if (memoryHighWatermark != null) {
            memory.setLimitBytes(parseWatermark(MEMORY_WATERMARK, memoryHighWatermark, machineBytes, 1));
        }
        if (diskFreeLimit != null) {
            disk.setLimitBytes(parseWatermark(DISK_FREE_LIMIT, diskFreeLimit, machineBytes, Long.MAX_VALUE));
        }
    }

    private static long parseWatermark(String name, @Nullable String text, long memoryBytes, double maxFraction) {
        if (text == null) {
            return 0;
        }
        if (text.contains(".")) {
            double fraction = parseFraction(text);
            if (fraction >= 0 && fraction <= maxFraction) {
                return (long) (memoryBytes * fraction);
            }
        } else if (ByteSize.parseVariable(text).isPresent()) {
            return ByteSize.parseVariable(text).getAsLong();
        }
        throw new ConfigException(name + ": "
                + Values.invalid("limit", text, "a size such as 2GB, or a fraction of the memory such as 0.4"));
    }

    private static double parseFraction(String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            return -1;
        }
    }
}
