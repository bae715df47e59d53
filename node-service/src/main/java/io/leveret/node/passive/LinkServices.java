package io.leveret.node.passive;

import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.replication.CopyCalls;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import io.leveret.node.runtime.SerialExecutor;
import io.leveret.node.setaside.SetAside;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What replication links need of their node.
 *
 * @param alarm why publishers are blocked; null when they are not
 */
public record LinkServices(
        MetadataStore store,
        CopyCalls leaders,
        SetAside setAside,
        Supplier<@Nullable String> alarm,
        SerialExecutor timers,
        NodeClock clock,
        Randomness randomness) {}
