package io.leveret.node;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import io.leveret.node.journal.Journal;
import io.leveret.node.runtime.Pause;
import io.leveret.node.server.lifecycle.DataDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ArchitectureTest {
    private static final String ROOT = "io.leveret.node.";

    /** Libraries that only the named packages may use. */
    private static final Map<String, Set<String>> CONFINED = Map.ofEntries(
            entry(
                    "io.netty..",
                    Set.of(
                            "runtime",
                            "amqp.wire",
                            "amqp.client",
                            "amqp.server",
                            "clients",
                            "clients.websocket",
                            "mqtt",
                            "stomp",
                            "cluster.peer",
                            "control.http")),
            entry("com.unboundid..", Set.of("broker.auth.ldap")),
            entry("com.hazelcast..", Set.of("cluster.membership")),
            entry("org.apache.ratis..", Set.of("cluster.raft")),
            entry("io.prometheus..", Set.of("metrics.prometheus")),
            entry("com.nimbusds..", Set.of("broker.auth.oauth")),
            entry("com.rabbitmq..", Set.of()),
            entry("java.nio.channels..", Set.of("journal", "runtime", "sharedstorage")));

    private final JavaClasses classes = MainClasses.read();
    private final Map<String, Set<String>> mayImport = readMap();

    private static Map<String, Set<String>> readMap() {
        Map<String, Set<String>> map = new LinkedHashMap<>();
        String text = assertDoesNotThrow(() -> Files.readString(Path.of("src/test/resources/imports.txt")));
        text.replace("\n ", " ").lines().filter(line -> !line.startsWith("#")).forEach(line -> {
            List<String> names = Stream.of(line.split(":? +|:"))
                    .map(name -> name.equals("(root)") ? "io.leveret.node" : ROOT + name)
                    .toList();
            map.put(names.get(0), Set.copyOf(names));
        });
        return map;
    }

    @TestFactory
    Stream<DynamicTest> packagesImportOnlyWhatTheMapAllows() {
        return mayImport.entrySet().stream()
                .map(row -> DynamicTest.dynamicTest(
                        row.getKey(),
                        () -> noClasses()
                                .that(resideInAPackage(row.getKey()))
                                .should()
                                .dependOnClassesThat(resideInAPackage("io.leveret.node..")
                                        .and(not(resideInAnyPackage(
                                                row.getValue().toArray(String[]::new)))))
                                .check(classes)));
    }

    @TestFactory
    Stream<DynamicTest> librariesStayWhereTheyBelong() {
        return CONFINED.entrySet().stream()
                .map(row -> DynamicTest.dynamicTest(row.getKey(), () -> {
                    String[] homes =
                            row.getValue().stream().map(name -> ROOT + name).toArray(String[]::new);
                    noClasses()
                            .that(resideInAPackage("io.leveret.node..").and(not(resideInAnyPackage(homes))))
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
                .callMethodWhere(target(nameMatching("sleep|park(Nanos|Until)?|delayedExecutor"))
                        .and(target(owner(nameMatching("java\\..*")))))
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

    /** The other packages run on event loops, or take time as an argument. */
    @Test
    void onlyTheLifecycleAndControlRequestsSleep() {
        noClasses()
                .that()
                .resideOutsideOfPackages(ROOT + "runtime", ROOT + "server.lifecycle", ROOT + "control..")
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(Pause.class)
                .check(classes);
    }

    @Test
    void onlyRatisInternalsReachesPrivateMembers() {
        noClasses()
                .that()
                .haveNameNotMatching(".*\\.RatisInternals")
                .should()
                .callMethodWhere(target(nameMatching("(try)?[sS]etAccessible|privateLookupIn")))
                .check(classes);
    }

    /** These classes act on the verdicts of Retention. */
    @Test
    void nothingElseDeletesAReplicaOrADataDirectory() {
        Set<String> callers = new TreeSet<>();
        classes.forEach(each -> each.getMethodCallsFromSelf().stream()
                .filter(call ->
                        (call.getName().equals("drop") && call.getTargetOwner().isAssignableTo(Journal.class))
                                || (call.getName().equals("reset")
                                        && call.getTargetOwner().isEquivalentTo(DataDirectory.class)))
                .filter(call -> !each.getPackageName().equals(ROOT + "journal"))
                .forEach(call -> callers.add(each.getSimpleName())));
        assertThat(callers).containsExactly("AssignedReplicas", "DataDirectoryReset", "ReplicaDisk", "StoredReplicas");
    }

    @Test
    void packagesFormNoCycle() {
        Set<String> above = new HashSet<>();
        mayImport.forEach((name, imported) -> {
            above.add(name);
            assertThat(above).as("the packages above %s", name).containsAll(imported);
        });
    }

    @Test
    void everyPackageIsOnTheMap() {
        assertThat(classes.stream().map(JavaClass::getPackageName).distinct())
                .containsExactlyInAnyOrderElementsOf(mayImport.keySet());
    }
}
