package io.leveret.system.devices;

/** A time, by {@link System#nanoTime}, in which a node was killed, or may have been fenced. A clean stop is not one. */
public record Outage(int node, long from, long to) {}
