package io.leveret.testing;

import org.junit.jupiter.api.TestFactory;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/** Applies the {@link TestPlan} to the tests that JUnit has discovered. Thread-safe. */
public final class PlanFilter implements PostDiscoveryFilter {
    private final TestPlan plan = TestPlan.ofThisBuild();

    @Override
    public FilterResult apply(TestDescriptor test) {
        if (!(test.getSource().orElse(null) instanceof MethodSource method)) {
            return FilterResult.included("JUnit drops a class without tests");
        }
        String testClass = method.getJavaClass().getNestHost().getSimpleName();
        return FilterResult.includedIf(
                method.getJavaMethod().isAnnotationPresent(TestFactory.class)
                        ? plan.includesFactory(testClass, method.getMethodName())
                        : plan.includesMethod(testClass, method.getMethodName()));
    }
}
