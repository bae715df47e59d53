package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The statistics that a running node reports. All are absent for a node that is down.
 *
 * @param processId the process id
 * @param uptime the milliseconds since the node started
 * @param processors the number of available processors
 * @param runQueue always 0
 * @param memoryUsed the used memory in bytes
 * @param memoryLimit the used bytes at which the memory alarm is raised
 * @param isMemoryAlarm whether the memory alarm is raised
 * @param heapUsed Leveret extension: the used Java heap in bytes, without the Eden space
 * @param heapMax Leveret extension: the maximum heap in bytes. A full heap raises the memory alarm even below
 *     {@code memoryLimit}
 * @param diskFree the free bytes on the disk of the data directory
 * @param diskFreeLimit the free bytes below which the disk alarm is raised
 * @param isDiskAlarm whether the disk alarm is raised
 * @param isDiskHanging Leveret extension: whether the node's disk is unresponsive
 * @param filesUsed the number of open file descriptors
 * @param filesTotal the limit of file descriptors
 * @param socketsUsed the number of client connections
 * @param socketsTotal the number of client connections that the limit of file descriptors allows
 * @param threadsUsed the number of threads
 * @param threadsTotal a nominal limit of threads, for monitoring tools
 * @param netTicktime the seconds of silence after which a node counts as down
 * @param ratesMode always {@code basic}
 * @param memoryStrategy always {@code rss}
 * @param dataFolder the data directory
 * @param logFiles where the node writes its log
 * @param configFiles always empty
 * @param enabledPlugins the RabbitMQ plugins whose built-in equivalents are enabled
 * @param exchangeTypes the supported exchange types
 * @param authMechanisms the password-based SASL mechanisms
 * @param applications the plugins, {@code rabbit} with the compatible version, and {@code leveret} with the real one
 * @param ioTimes the mean disk latencies, which the HTTP API inlines among the other statistics
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NodeFigures(
        @JsonProperty("os_pid") @Nullable String processId,
        @Nullable Long uptime,
        @Nullable Integer processors,
        @JsonProperty("run_queue") @Nullable Integer runQueue,
        @JsonProperty("mem_used") @Nullable Long memoryUsed,
        @JsonProperty("mem_used_details") @Nullable Rate memoryUsedRate,
        @JsonProperty("mem_limit") @Nullable Long memoryLimit,
        @JsonProperty("mem_alarm") @Nullable Boolean isMemoryAlarm,
        @JsonProperty("heap_used") @Nullable Long heapUsed,
        @JsonProperty("heap_max") @Nullable Long heapMax,
        @JsonProperty("disk_free") @Nullable Long diskFree,
        @JsonProperty("disk_free_details") @Nullable Rate diskFreeRate,
        @JsonProperty("disk_free_limit") @Nullable Long diskFreeLimit,
        @JsonProperty("disk_free_alarm") @Nullable Boolean isDiskAlarm,
        @JsonProperty("disk_hangs") @Nullable Boolean isDiskHanging,
        @JsonProperty("fd_used") @Nullable Long filesUsed,
        @JsonProperty("fd_used_details") @Nullable Rate filesUsedRate,
        @JsonProperty("fd_total") @Nullable Long filesTotal,
        @JsonProperty("sockets_used") @Nullable Long socketsUsed,
        @JsonProperty("sockets_used_details") @Nullable Rate socketsUsedRate,
        @JsonProperty("sockets_total") @Nullable Long socketsTotal,
        @JsonProperty("proc_used") @Nullable Long threadsUsed,
        @JsonProperty("proc_used_details") @Nullable Rate threadsUsedRate,
        @JsonProperty("proc_total") @Nullable Long threadsTotal,
        @JsonProperty("net_ticktime") @Nullable Integer netTicktime,
        @JsonProperty("rates_mode") @Nullable String ratesMode,
        @JsonProperty("mem_calculation_strategy") @Nullable String memoryStrategy,
        @JsonProperty("db_dir") @Nullable String dataFolder,
        @JsonProperty("log_files") @Nullable List<String> logFiles,
        @JsonProperty("config_files") @Nullable List<String> configFiles,
        @JsonProperty("enabled_plugins") @Nullable List<String> enabledPlugins,
        @JsonProperty("exchange_types") @Nullable List<NamedFeature> exchangeTypes,
        @JsonProperty("auth_mechanisms") @Nullable List<NamedFeature> authMechanisms,
        @Nullable List<Application> applications,
        @JsonProperty("io_times") @Nullable Map<String, Object> ioTimes) {
    /**
     * An application entry. Monitoring tools read the broker version from the one named {@code rabbit}.
     *
     * @param name the application's name
     * @param description a description for people
     * @param version its version
     */
    public record Application(String name, String description, String version) {}
}
