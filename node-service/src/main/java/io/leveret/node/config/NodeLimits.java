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
 * The limits and alarm thresholds of a node, from environment variables that are named after the settings of RabbitMQ.
 * A threshold is an amount ({@code 2GB}) or, with a decimal point, a fraction of the machine's memory ({@code 0.4}).
 * Null means the default.
 *
 * @param totalMemoryBytes taken for the memory of the machine; 0: what the machine has
 * @param channelMax maximum number of channels per connection, offered to clients
 * @param eventLoops the number of threads for connections and queues
 * @param warmUpMessages how many messages the node sends to itself before it starts
 * @param stopSync how long a planned stop waits for mirrors that are being synchronised
 */
public record NodeLimits(
        ServerLimits server,
        int channelMax,
        @Nullable String memoryHighWatermark,
        @Nullable String diskFreeLimit,
        long totalMemoryBytes,
        int eventLoops,
        int warmUpMessages,
        Duration stopSync) {
    private static final String MEMORY = "LEVERET_VM_MEMORY_HIGH_WATERMARK";
    private static final String DISK = "LEVERET_DISK_FREE_LIMIT";
    private static final int CHANNELS_USUAL = 2047;
    private static final int CHANNELS_MOST = 65_535;
    private static final int PREFETCH_MOST = 65_535;
    private static final int LOOPS_MOST = 1024;
    private static final int WARM_UP_MOST = 1_000_000;
    /** With the handover of leaders, a stop stays within the minute that most supervisors are set to give. */
    private static final int STOP_SYNC_SECONDS = 20;

    /**
     * @param heapBytes maximum size of the heap
     * @throws ConfigException when a setting is wrong
     */
    static NodeLimits of(Map<String, String> environment, long heapBytes) {
        EnvironmentSettings settings = new EnvironmentSettings(environment);
        ServerLimits usual = ServerLimits.usual(heapBytes);
        long channels = number(settings, "LEVERET_CHANNEL_MAX", CHANNELS_USUAL, 0, CHANNELS_MOST);
        long message = number(
                settings, "LEVERET_MAX_MESSAGE_SIZE", usual.messageBytesMax(), 1, ServerLimits.MESSAGE_BYTES_MOST);
        NodeLimits limits = new NodeLimits(
                new ServerLimits(
                        number(settings, "LEVERET_CONNECTION_MAX", -1, 0, Integer.MAX_VALUE),
                        number(settings, "LEVERET_CHANNEL_MAX_PER_NODE", -1, 0, Integer.MAX_VALUE),
                        (int) message,
                        usual.clientBytesMax(),
                        new ConsumerLimits(
                                number(settings, "LEVERET_CONSUMER_MAX_PER_CHANNEL", -1, 0, Integer.MAX_VALUE),
                                (int) number(settings, "LEVERET_DEFAULT_CONSUMER_PREFETCH", 0, 0, PREFETCH_MOST),
                                (int) number(settings, "LEVERET_DEFAULT_CHANNEL_PREFETCH", 0, 0, PREFETCH_MOST))),
                channels == 0 ? CHANNELS_MOST : (int) channels,
                settings.given(MEMORY),
                settings.given(DISK),
                number(settings, "LEVERET_TOTAL_MEMORY", 0, 1, Long.MAX_VALUE),
                (int) number(settings, "LEVERET_EVENT_LOOPS", EventLoops.usualCount(), 1, LOOPS_MOST),
                (int) number(settings, "LEVERET_WARM_UP_MESSAGES", 0, 0, WARM_UP_MOST),
                Duration.ofSeconds(
                        number(settings, "LEVERET_STOP_SYNC_SECONDS", STOP_SYNC_SECONDS, 0, Integer.MAX_VALUE)));
        watermark(MEMORY, limits.memoryHighWatermark, 1, 1);
        watermark(DISK, limits.diskFreeLimit, 1, Long.MAX_VALUE);
        return limits;
    }

    static long number(EnvironmentSettings settings, String name, long fallback, long least, long most) {
        String value = settings.given(name);
        if (value == null || (fallback < 0 && value.equals("infinity"))) {
            return fallback;
        }
        OptionalLong number = ByteSize.parseVariable(value);
        if (number.isEmpty() || number.getAsLong() < least || number.getAsLong() > most) {
            throw new ConfigException(name + ": " + Values.invalid("number", value, least + " to " + most));
        }
        return number.getAsLong();
    }

    /** Applies the thresholds that are set. The others keep their defaults. */
    public void applyTo(MemoryMonitor memory, DiskSpaceMonitor disk) {
        long machineBytes = totalMemoryBytes > 0 ? totalMemoryBytes : memory.physicalBytes();
        if (memoryHighWatermark != null) {
            memory.setLimitBytes(watermark(MEMORY, memoryHighWatermark, machineBytes, 1));
        }
        if (diskFreeLimit != null) {
            disk.setLowBytes(watermark(DISK, diskFreeLimit, machineBytes, Long.MAX_VALUE));
        }
    }

    private static long watermark(String name, @Nullable String text, long memoryBytes, double most) {
        if (text == null) {
            return 0;
        }
        if (text.contains(".")) {
            double part = part(text);
            if (part >= 0 && part <= most) {
                return (long) (memoryBytes * part);
            }
        } else if (ByteSize.parseVariable(text).isPresent()) {
            return ByteSize.parseVariable(text).getAsLong();
        }
        throw new ConfigException(name + ": "
                + Values.invalid("limit", text, "a size such as 2GB, or a fraction of the memory such as 0.4"));
    }

    private static double part(String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            return -1;
        }
    }
}
