/** Runs a Leveret cluster for a JUnit test. The entry point is {@link io.leveret.junit.LeveretCluster}. */
@NullMarked
package io.leveret.junit;

import org.jspecify.annotations.NullMarked;
