/** The HTTP API and the metrics, and the tools that read them. */
package io.leveret.system.api;
