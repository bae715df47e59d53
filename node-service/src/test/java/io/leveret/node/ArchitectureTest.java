package io.leveret.node;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.Map.entry;

import com.tngtech.archunit.core.domain.JavaClasses;
import io.leveret.node.journal.Journal;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ArchitectureTest {
    private static final String ROOT = "io.leveret.node.";

    /** For each package, our packages that it may import. */
    private static final Map<String, Set<String>> MAY_IMPORT = Map.ofEntries(
            entry("runtime", Set.of()),
            entry("journal", Set.of("runtime")),
            entry("standby", Set.of("journal", "runtime")),
            entry("tls", Set.of()),
            entry("log", Set.of("runtime")),
            entry("broker.message", Set.of()),
            entry("broker.definitions", Set.of("broker.message")),
            entry("broker.exchange", Set.of("broker.message", "broker.definitions")),
            entry("broker.queue", Set.of("broker.message", "broker.definitions", "runtime")),
            entry(
                    "broker.vhost",
                    Set.of("broker.message", "broker.definitions", "broker.exchange", "broker.queue", "runtime")),
            entry(
                    "broker.move",
                    Set.of("broker.message", "broker.definitions", "broker.queue", "broker.vhost", "runtime")),
            entry("broker.auth", Set.of("broker.definitions")),
            entry("broker.event", Set.of("broker.message", "broker.definitions", "runtime")),
            entry("amqp.wire", Set.of("broker.message")),
            entry(
                    "amqp.server",
                    Set.of(
                            "amqp.wire",
                            "broker.message",
                            "broker.definitions",
                            "broker.queue",
                            "broker.vhost",
                            "broker.auth",
                            "broker.event",
                            "tls",
                            "runtime")),
            entry("setaside", Set.of("broker.message", "broker.definitions", "runtime")),
            entry("cluster.membership", Set.of("runtime")),
            entry("cluster.peer", Set.of("tls", "runtime")),
            entry("cluster.metadata", Set.of("broker.message", "broker.definitions", "runtime")),
            entry("cluster.discovery", Set.of("broker.message", "cluster.metadata", "runtime")),
            entry("cluster.progress", Set.of("broker.message", "cluster.metadata", "cluster.peer", "runtime")),
            entry("cluster.placement", Set.of("broker.definitions", "cluster.metadata", "runtime")),
            entry("cluster.replication.core", Set.of("broker.message", "broker.queue")),
            entry(
                    "cluster.replication",
                    Set.of(
                            "cluster.replication.core",
                            "broker.definitions",
                            "broker.message",
                            "broker.queue",
                            "setaside",
                            "journal",
                            "cluster.peer",
                            "cluster.metadata",
                            "runtime")),
            entry(
                    "cluster.origin",
                    Set.of(
                            "broker.definitions",
                            "broker.message",
                            "broker.queue",
                            "broker.vhost",
                            "cluster.peer",
                            "cluster.metadata",
                            "cluster.replication",
                            "cluster.replication.core",
                            "runtime")),
            entry(
                    "metrics",
                    Set.of(
                            "amqp.server",
                            "broker.definitions",
                            "broker.queue",
                            "broker.vhost",
                            "journal",
                            "cluster.membership",
                            "cluster.metadata",
                            "cluster.replication",
                            "runtime")),
            entry(
                    "prometheus",
                    Set.of(
                            "metrics",
                            "amqp.server",
                            "broker.auth",
                            "broker.definitions",
                            "broker.queue",
                            "journal",
                            "cluster.metadata",
                            "cluster.replication",
                            "tls",
                            "runtime")),
            entry(
                    "bridge",
                    Set.of(
                            "broker.auth",
                            "broker.definitions",
                            "broker.message",
                            "broker.queue",
                            "broker.vhost",
                            "cluster.metadata",
                            "tls",
                            "runtime")),
            entry(
                    "upgrade",
                    Set.of(
                            "journal",
                            "setaside",
                            "cluster.discovery",
                            "cluster.metadata",
                            "cluster.progress",
                            "cluster.replication",
                            "runtime")),
            entry("shovel", Set.of("bridge", "broker.definitions", "broker.message", "cluster.metadata", "runtime")),
            entry("federation", Set.of("bridge", "broker.definitions", "broker.message", "cluster.metadata")),
            entry("migration", Set.of("bridge", "broker.definitions", "broker.message", "cluster.metadata", "runtime")),
            entry(
                    "control",
                    Set.of(
                            "metrics",
                            "bridge",
                            "shovel",
                            "federation",
                            "migration",
                            "broker.move",
                            "log",
                            "broker.event",
                            "broker.message",
                            "broker.definitions",
                            "broker.queue",
                            "broker.vhost",
                            "broker.auth",
                            "cluster.membership",
                            "cluster.metadata",
                            "cluster.replication",
                            "cluster.origin",
                            "cluster.discovery",
                            "cluster.progress",
                            "setaside",
                            "runtime")));

    /** Libraries that only the named packages may use. */
    private static final Map<String, Set<String>> CONFINED = Map.ofEntries(
            entry("io.netty..", Set.of("runtime", "amqp.wire", "amqp.server", "cluster.peer")),
            entry("com.hazelcast..", Set.of("cluster.membership")),
            entry("org.apache.ratis..", Set.of("cluster.metadata")),
            entry("io.prometheus..", Set.of("prometheus")),
            entry("com.rabbitmq..", Set.of("bridge")),
            entry("java.nio.channels..", Set.of("journal", "runtime", "standby")));

    private final JavaClasses classes = MainClasses.read();

    @TestFactory
    Stream<DynamicTest> packagesImportOnlyWhatTheMapAllows() {
        return MAY_IMPORT.entrySet().stream()
                .map(row -> DynamicTest.dynamicTest(row.getKey(), () -> {
                    String[] allowed = Stream.concat(Stream.of(row.getKey()), row.getValue().stream())
                            .map(name -> ROOT + name)
                            .toArray(String[]::new);
                    noClasses()
                            .that(resideInAPackage(ROOT + row.getKey()))
                            .should()
                            .dependOnClassesThat(
                                    resideInAPackage("io.leveret.node..").and(not(resideInAnyPackage(allowed))))
                            .check(classes);
                }));
    }

    @TestFactory
    Stream<DynamicTest> librariesStayWhereTheyBelong() {
        return CONFINED.entrySet().stream()
                .map(row -> DynamicTest.dynamicTest(row.getKey(), () -> {
                    String[] homes =
                            row.getValue().stream().map(name -> ROOT + name).toArray(String[]::new);
                    noClasses()
                            .that(resideInAPackage("io.leveret.node..").and(not(resideInAnyPackage(homes))))
                            // It is a client of its own nodes.
                            .and()
                            .doNotBelongToAnyOf(Training.class)
                            .should()
                            .dependOnClassesThat(resideInAPackage(row.getKey()))
                            .allowEmptyShould(true)
                            .check(classes);
                }));
    }

    @Test
    void onlyRuntimeUsesTimeThreadsAndRandomness() {
        noClasses()
                .that(not(resideInAPackage(ROOT + "runtime")))
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(Thread.class, "sleep", long.class)
                .orShould()
                .callConstructor(Random.class)
                .orShould()
                .callConstructor(Random.class, long.class)
                .orShould()
                .callMethod(java.time.Instant.class, "now")
                .orShould()
                .callMethod(java.util.UUID.class, "randomUUID")
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(java.util.concurrent.Executors.class)
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(Thread.class)
                .check(classes);
    }

    /** These classes act on the verdicts of Retention. */
    @Test
    void nothingElseDeletesAReplicaOrADataFolder() {
        Set<String> callers = new java.util.TreeSet<>();
        classes.forEach(each -> each.getMethodCallsFromSelf().stream()
                .filter(call ->
                        (call.getName().equals("drop") && call.getTargetOwner().isAssignableTo(Journal.class))
                                || (call.getName().equals("reset")
                                        && call.getTargetOwner().isEquivalentTo(DataFolder.class)))
                .filter(call -> !each.getPackageName().equals(ROOT + "journal"))
                .forEach(call -> callers.add(each.getSimpleName())));
        org.junit.jupiter.api.Assertions.assertEquals(
                Set.of("AssignedReplicas", "ClosedFolder", "ReplicaDisk", "StoredReplicas"), callers);
    }

    @Test
    void packagesFormNoCycle() {
        slices().matching("io.leveret.node.(*)..").should().beFreeOfCycles().check(classes);
    }

    @Test
    void everyPackageIsOnTheMap() {
        Set<String> found = new java.util.TreeSet<>();
        classes.forEach(c -> found.add(c.getPackageName()));
        found.remove("io.leveret.node");
        org.junit.jupiter.api.Assertions.assertEquals(
                MAY_IMPORT.keySet().stream()
                        .map(n -> ROOT + n)
                        .collect(java.util.stream.Collectors.toCollection(java.util.TreeSet::new)),
                found);
    }
}
