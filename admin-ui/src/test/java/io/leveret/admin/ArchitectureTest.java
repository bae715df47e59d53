package io.leveret.admin;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.data.jpa.repository.NativeQuery;
import org.springframework.data.repository.Repository;

/** The allowed imports between packages. Features may not import each other, but all may read the history. */
class ArchitectureTest {
    private static final String ROOT = "io.leveret.admin.";
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("io.leveret.admin");
    private static final List<String> FEATURES = List.of(
            "overview",
            "login",
            "node",
            "vhost",
            "exchange",
            "topology",
            "connection",
            "user",
            "definitions",
            "queue",
            "limit",
            "policy",
            "shovel",
            "federation",
            "migration",
            "crosscluster");

    @Test
    void aFeatureImportsNoOtherFeature() {
        for (String feature : FEATURES) {
            String[] others = FEATURES.stream()
                    .filter(other -> !other.equals(feature))
                    .map(other -> ROOT + other)
                    .toArray(String[]::new);
            noClasses()
                    .that(resideInAPackage(ROOT + feature))
                    .should()
                    .dependOnClassesThat(resideInAnyPackage(others))
                    .check(CLASSES);
        }
    }

    @Test
    void onlyTheHistoryUsesTheDatabase() {
        noClasses()
                .that()
                .resideOutsideOfPackage(ROOT + "history")
                .should()
                .dependOnClassesThat(resideInAnyPackage("jakarta.persistence..", "org.springframework.data.."))
                .check(CLASSES);
    }

    /** Any other query would load Hibernate's query parser. */
    @Test
    void repositoriesDeclareOnlyNativeQueries() {
        methods()
                .that()
                .areDeclaredInClassesThat()
                .areAssignableTo(Repository.class)
                .should()
                .beAnnotatedWith(NativeQuery.class)
                .check(CLASSES);
    }

    @Test
    void onlyThePackageClusterSendsRequestsToNodes() {
        noClasses()
                .that()
                .resideOutsideOfPackage(ROOT + "cluster")
                .should()
                .dependOnClassesThat(simpleName("SignedClient"))
                .check(CLASSES);
        // The only other server that the admin talks to is the identity provider.
        noClasses()
                .that()
                .resideOutsideOfPackages(ROOT + "cluster", ROOT + "sso")
                .should()
                .dependOnClassesThat(resideInAPackage("java.net.http.."))
                .check(CLASSES);
    }

    @Test
    void everyChangeIsRecorded() {
        noClasses()
                .that()
                .resideOutsideOfPackages(ROOT + "cluster", ROOT + "history")
                .should()
                .dependOnClassesThat()
                .haveSimpleName("NodeClient")
                .check(CLASSES);
    }

    @Test
    void thereAreNoCycles() {
        slices().matching("io.leveret.admin.(**)").should().beFreeOfCycles().check(CLASSES);
    }
}
