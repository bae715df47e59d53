package io.leveret.system.endurance;

import io.leveret.system.capacity.ClassHistogram;
import io.leveret.system.capacity.Footprint;
import io.leveret.system.harness.Cluster;
import java.io.File;
import java.io.PrintStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Samples each node's {@link Resource}s into a table, and checks their limits. Not thread-safe. */
public final class ResourceMonitor {
    /** The node whose growth is checked. It must not restart before that. */
    public static final int SURVIVOR = 1;

    private static final String RAFT_ENTRY_CLASS = "org.apache.ratis.server.raftlog.segmented.LogSegment$LogRecord";
    private static final String TIMELINE_ENTRY_CLASS = "io.leveret.node.control.timeline.TimelineLog$StoredEntry";
    private static final double MIB = 1 << 20;
    private static final int MIN_REPORTED_OBJECTS = 10;

    private final Cluster cluster;
    private final PrintStream table;
    private final Consumer<String> report;
    private final Map<Resource, List<Double>> survivorSamples = new EnumMap<>(Resource.class);

    public ResourceMonitor(Cluster cluster, PrintStream table, Consumer<String> report) {
        this.cluster = cluster;
        this.table = table;
        this.report = report;
        table.print("seconds\tnode\tpid\tcpu_seconds");
        Stream.of(Resource.values())
                .forEach(resource -> table.print("\t" + resource.name().toLowerCase(Locale.ROOT)));
        table.println();
    }

    /** Samples all nodes after a full collection, and returns the exceeded limits. */
    public List<String> sample(Duration elapsed) throws Exception {
        List<String> problems = new ArrayList<>();
        for (int node = 1; node <= Traffic.NODES; node++) {
            long pid = cluster.pid(node);
            ClassHistogram heap = ClassHistogram.of(pid);
            Duration cpu =
                    cluster.process("rabbit" + node).info().totalCpuDuration().orElseThrow();
            table.print(elapsed.toSeconds() + "\t" + node + "\t" + pid + "\t" + cpu.toSeconds());
            for (Resource resource : Resource.values()) {
                double value = measure(resource, node, heap);
                table.printf(Locale.ROOT, "\t%.1f", value);
                if (value > resource.max) {
                    problems.add("over the limit: %s of rabbit%d is %.1f".formatted(resource, node, value));
                }
                if (node == SURVIVOR) {
                    survivorSamples
                            .computeIfAbsent(resource, key -> new ArrayList<>())
                            .add(value);
                }
            }
            table.println();
            Files.write(
                    Files.createDirectories(cluster.directory().resolve("histograms"))
                            .resolve("rabbit%d-%05d.txt".formatted(node, elapsed.toSeconds())),
                    heap.objects().entrySet().stream()
                            .filter(entry -> entry.getValue() >= MIN_REPORTED_OBJECTS)
                            .map(Object::toString)
                            .sorted()
                            .toList());
        }
        return problems;
    }

    private double measure(Resource resource, int node, ClassHistogram heap) throws Exception {
        File data = cluster.data(node).toFile();
        return switch (resource) {
            case LIVE_HEAP_MIB -> heap.bytes() / MIB;
            case RAFT_ENTRIES -> heap.objects().getOrDefault(RAFT_ENTRY_CLASS, Long.MAX_VALUE);
            case TIMELINE_ENTRIES -> timelineEntries(heap);
            case RESIDENT_MIB -> Footprint.resident(cluster.pid(node)) / MIB;
            case THREADS -> new File("/proc/" + cluster.pid(node) + "/task").list().length;
            case DESCRIPTORS -> new File("/proc/" + cluster.pid(node) + "/fd").list().length;
            case LOG_MIB -> bytes(data, "(log|spare|fresh)-.*") / MIB;
            case SEGMENTS_MIB -> bytes(data, "(segment|index)-.*") / MIB;
            case OTHER_FILES_MIB -> bytes(data, "(?!(log|spare|fresh|segment|index)-).*") / MIB;
        };
    }

    static long timelineEntries(ClassHistogram heap) {
        return heap.objects().getOrDefault(TIMELINE_ENTRY_CLASS, Long.MAX_VALUE);
    }

    private static long bytes(File directory, String namePattern) {
        return files(directory, namePattern).mapToLong(File::length).sum();
    }

    /** Finds the matching files. Unlike {@link Files#walk}, it tolerates concurrent deletions. */
    static Stream<File> files(File file, String namePattern) {
        File[] children = file.listFiles();
        if (children == null) {
            return file.getName().matches(namePattern) ? Stream.of(file) : Stream.empty();
        }
        return Stream.of(children).flatMap(child -> files(child, namePattern));
    }

    /** Reports the survivor's growth, and returns the resources that have not levelled off. */
    public List<String> checkGrowth() {
        List<String> problems = new ArrayList<>();
        survivorSamples.forEach((resource, samples) -> {
            double growth = Resource.growth(samples);
            String line = "%s of rabbit%d changed by %+.1f (limit %.0f), and peaked at %.1f"
                    .formatted(resource, SURVIVOR, growth, resource.maxGrowth, Collections.max(samples));
            report.accept(line);
            if (growth > resource.maxGrowth) {
                problems.add("still growing: " + line);
            }
        });
        return problems;
    }
}
