package io.leveret.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import org.apache.ratis.grpc.client.GrpcClientRpc;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;

class ExpectedExceptionFilterTest {
    @Test
    void onlyRoutineFailuresAreHiddenAndDebugShowsThem() {
        LoggerContext context = new LoggerContext();
        context.addTurboFilter(new ExpectedExceptionFilter());
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.addAppender(lines);
        root.setLevel(Level.INFO);
        Logger ratis = context.getLogger(RaftServer.Division.class);
        Exception starting = new ServerNotReadyException("current state is NEW");

        ratis.error("{}: Failed appendEntries* {}", "a", "heartbeat", starting);
        ratis.error("without arguments", starting);
        ratis.error(
                "resent", new IllegalStateException("a@group-SegmentedRaftLog: Already running a method by Thread"));
        context.getLogger(GrpcClientRpc.class).error("closed", new IllegalStateException("call was cancelled"));
        ratis.error("disk", new IOException("No space left on device"));
        context.getLogger("io.leveret.node").error("ours", starting);
        root.setLevel(Level.DEBUG);
        ratis.error("debugged", starting);

        assertThat(lines.list).map(ILoggingEvent::getMessage).containsExactly("disk", "ours", "debugged");
    }
}
