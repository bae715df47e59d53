/** Runs a Leveret cluster for a JUnit test. Begin with {@link io.leveret.junit.LeveretCluster}. */
@NullMarked
package io.leveret.junit;

import org.jspecify.annotations.NullMarked;
