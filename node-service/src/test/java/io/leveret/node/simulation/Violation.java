package io.leveret.node.simulation;

/** Thrown when an invariant of docs/internals/replication.md, "Invariants", does not hold. */
final class Violation extends RuntimeException {
    Violation(String what) {
        super(what);
    }
}
