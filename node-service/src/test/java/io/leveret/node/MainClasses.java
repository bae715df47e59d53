package io.leveret.node;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.net.URL;

/** The classes of the node as ArchUnit reads them, without tests. */
final class MainClasses {
    private MainClasses() {}

    /** Leaves out the directory of this class, because the build puts all test classes there. */
    static JavaClasses read() {
        // Reading the classes of the libraries, too, would take most of the time.
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        URL tests = MainClasses.class.getProtectionDomain().getCodeSource().getLocation();
        return new ClassFileImporter()
                .withImportOption(location -> !location.contains(tests.getPath()))
                .importPackages("io.leveret.node");
    }
}
