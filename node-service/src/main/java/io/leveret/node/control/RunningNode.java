package io.leveret.node.control;

import io.leveret.model.control.ControlSignature;
import io.leveret.node.runtime.NodeClock;

/** A broker that runs, for parts of it that use the control API from within. */
record RunningNode(ControlScope scope) implements NodeControl {
    /** Imports definitions without a request. */
    static DefinitionsResource definitions(ControlScope scope, String secret, NodeClock clock) {
        Resources resources = new Resources(
                new RunningNode(scope), new PeerControl(new ControlSignature(secret), clock, scope.randomness()));
        return new DefinitionsResource(resources, new UserResource(resources));
    }

    @Override
    public String state() {
        return "running";
    }

    @Override
    public void startBroker() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void stopBroker() {
        throw new UnsupportedOperationException();
    }

    @Override
    public MemberControl member() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void forceBoot() {
        throw new UnsupportedOperationException();
    }
}
