/** Provokes each kind of problem on a real cluster, and follows it through the API, the UI, the CLI and Prometheus. */
package io.leveret.system.problems;
