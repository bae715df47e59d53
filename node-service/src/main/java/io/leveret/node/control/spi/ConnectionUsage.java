package io.leveret.node.control.spi;

import java.util.function.IntSupplier;

/** The number of client connections on this node, and their limit. A negative {@code max} is unlimited. */
public record ConnectionUsage(IntSupplier open, long max) {}
