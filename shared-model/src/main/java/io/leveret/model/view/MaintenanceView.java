package io.leveret.model.view;

import java.util.List;

/**
 * The work that remains on a node that is drained or about to be. {@code leaders} and {@code shovels} count those that
 * can still move away. {@code staying} lists the queues that no other node can currently lead.
 */
public record MaintenanceView(boolean draining, int connections, long leaders, long shovels, List<String> staying) {}
