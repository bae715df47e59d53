package io.leveret.ctl;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The allowed imports between packages. */
class ArchitectureTest {
    /** A package may import only those after it. */
    private static final List<String> LAYERS = List.of(
            "io.leveret.ctl",
            "io.leveret.ctl.verb",
            "io.leveret.ctl.verb.bridge",
            "io.leveret.ctl.verb.listing",
            "io.leveret.ctl.verb.process",
            "io.leveret.ctl.verb.cluster",
            "io.leveret.ctl.verb.queue",
            "io.leveret.ctl.verb.access",
            "io.leveret.ctl.verb.health",
            "io.leveret.ctl.verb.definition",
            "io.leveret.ctl.backup",
            "io.leveret.ctl.local",
            "io.leveret.ctl.command",
            "io.leveret.ctl.client");

    @Test
    void noPackageImportsOneAboveIt() {
        JavaClasses classes = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .importPackages("io.leveret.ctl");
        noClasses()
                .should()
                .resideOutsideOfPackages(LAYERS.toArray(String[]::new))
                .check(classes);
        for (int i = 1; i < LAYERS.size(); i++) {
            noClasses()
                    .that()
                    .resideInAPackage(LAYERS.get(i))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(LAYERS.subList(0, i).toArray(String[]::new))
                    .check(classes);
        }
    }
}
