package io.leveret.node.broker.diagnosis;

import io.leveret.model.view.Diagnosis;
import org.jspecify.annotations.Nullable;

/**
 * Why messages stay in a queue. It says nothing about discards.
 *
 * @param messages the number of messages in the queue
 * @param stuckClient the client that holds them up; null for other kinds
 * @param isTargetDown whether dead letters wait for a queue that is unavailable
 */
public record BacklogDiagnosis(
        Diagnosis diagnosis, long messages, FlowSnapshot.@Nullable Client stuckClient, boolean isTargetDown) {}
