package io.leveret.node.cluster.peer;

import static io.leveret.node.cluster.peer.TrafficClass.BACKFILL;
import static io.leveret.node.cluster.peer.TrafficClass.CLIENT;
import static io.leveret.node.cluster.peer.TrafficClass.LIVE;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.cluster.peer.SimulatedLink.Frame;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class LinkInterleavingTest {
    private static final int LARGE = 2 << 20;
    private static final int FEW_CHUNKS = 4 * ChunkedTransfer.CHUNK_BYTES;

    private final SimulatedLink link = new SimulatedLink();

    @AfterEach
    void releasesAllBuffers() {
        link.close();
        assertThat(link.allocatedBytes()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void otherStreamPassesFrameThatExceedsTheWindow(TrafficClass trafficClass) {
        Frame large = link.send(trafficClass, 1, trafficClass.windowBytes + 1);
        link.transmit(FEW_CHUNKS);
        Frame sameStream = link.send(trafficClass, 1, 10);
        Frame otherStream = link.send(trafficClass, 2, 10);

        link.transmit(FEW_CHUNKS);
        assertThat(link.received).containsExactly(otherStream);
        link.drain();
        assertThat(link.received).containsExactly(otherStream, large, sameStream);
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 100_000})
    void otherStreamPassesBacklogOfSmallFrames(int bytes) {
        for (TrafficClass trafficClass : List.of(CLIENT, LIVE)) {
            for (int i = 0; i < 4 * LARGE / bytes; i++) {
                link.send(trafficClass, i % 3, bytes);
            }
            link.transmit(LARGE);
            Frame sameStream = link.send(trafficClass, 1, 10);
            Frame otherStream = link.send(trafficClass, 3, 10);

            link.transmit(FEW_CHUNKS);

            assertThat(link.received).contains(otherStream).doesNotContain(sameStream);
            link.drain();
        }
    }

    @Test
    void overtakingStreamsLeaveMostOfTheLinkToOlderFrames() {
        for (int i = 0; i < 60; i++) {
            link.send(CLIENT, 0, 50_000);
        }
        Frame last = link.send(CLIENT, 0, 50_000);
        for (int stream = 1; stream < 200; stream++) {
            link.send(CLIENT, stream, 40_000);
        }

        link.transmit(4_500_000);

        assertThat(link.received).contains(last);
    }

    @Test
    void creditRefillsOnlyAFractionOfTheReserve() {
        link.withholdCredit(true);
        link.send(CLIENT, 1, CLIENT.windowBytes);
        link.drain();
        assertThat(link.sender().hasReserve(Reserve.SPARSE)).isTrue();
        link.sender().useReserve(Reserve.SPARSE, Reserve.MAX_BYTES + CLIENT.windowBytes / 4);

        link.withholdCredit(false);
        link.drain();
        assertThat(link.sender().hasReserve(Reserve.SPARSE)).isFalse();

        link.send(CLIENT, 1, CLIENT.windowBytes);
        link.drain();
        assertThat(link.sender().hasReserve(Reserve.SPARSE)).isTrue();
        link.sender().useReserve(Reserve.SPARSE, Reserve.MAX_BYTES);
        assertThat(link.sender().hasReserve(Reserve.SPARSE)).isFalse();
    }

    @Test
    void alarmNeitherWaitsForTransferNorBlocksOtherQueues() {
        Frame large = link.send(CLIENT, 1, LARGE);
        Frame alarm = link.send(CLIENT, SimulatedLink.SERVICE.defaultStream(), 10);
        Frame small = link.send(CLIENT, 2, 10);
        link.drain();
        assertThat(link.received).containsExactly(alarm, small, large);
    }

    @Test
    void largeSharedBodyIsSentOnceWhileSmallOnePasses() {
        byte[] body = new byte[LARGE];
        Frame first = link.send(LIVE, 1, 10, body);
        Frame second = link.send(LIVE, 2, 10, body);
        Frame small = link.send(LIVE, 3, 10, new byte[2_000]);

        link.drain();

        assertThat(link.received).containsExactly(small, first, second);
        assertThat(link.receiver().receivedBytes()).isLessThan(LARGE + FEW_CHUNKS);
    }

    @Test
    void liveFramePassesBackfillWithoutChunking() {
        link.isChunkingEnabled = false;
        for (int i = 0; i < 50; i++) {
            link.send(BACKFILL, 1, 50_000);
        }
        link.transmit(FEW_CHUNKS);
        Frame live = link.send(LIVE, 2, 10);

        link.transmit(FEW_CHUNKS);

        assertThat(link.received).contains(live);
    }

    @ParameterizedTest
    @ValueSource(ints = {60_000, 300_000})
    void liveBacklogDoesNotStarveClientFrames(int bytes) {
        for (int i = 0; i < 20; i++) {
            link.send(LIVE, i, bytes);
        }
        Frame client = link.send(CLIENT, 1, bytes);

        link.drain();

        assertThat(link.received.subList(0, 5)).contains(client);
    }

    @ParameterizedTest
    @ValueSource(ints = {30_000, 300_000})
    void onlyBackfillWaitsForAcks(int bytes) {
        link.carriesAcks = false;
        for (int i = 0; i < 20; i++) {
            link.send(BACKFILL, 1, bytes);
        }
        link.drain();
        assertThat(link.receiver().receivedBytes()).isLessThan(FEW_CHUNKS);

        Frame live = link.send(LIVE, 2, 10);
        link.drain();
        assertThat(link.received).contains(live);

        link.carriesAcks = true;
        link.drain();
        assertThat(link.received).hasSameSizeAs(link.sent);
    }

    @Test
    void socketBuffersMoreOnlyWhileTheLinkIsFast() {
        link.send(LIVE, 1, 10 << 20);
        link.drain();
        link.advanceMillis(250);
        assertThat(passesWithinFewChunks()).isFalse();
        link.advanceMillis(250);
        assertThat(passesWithinFewChunks()).isTrue();
    }

    private boolean passesWithinFewChunks() {
        link.send(LIVE, 1, 2 * LARGE);
        link.transmit(LARGE);
        Frame small = link.send(LIVE, 2, 10);
        link.transmit(FEW_CHUNKS);
        boolean hasArrived = link.received.contains(small);
        link.drain();
        return hasArrived;
    }

    @Test
    void sendsWholeFramesUntilChunkingIsEnabled() {
        link.isChunkingEnabled = false;
        link.send(LIVE, 1, LARGE);

        link.drain();

        assertThat(link.receiver().receivedBytes()).isEqualTo(PeerFrame.sizeOf() + LARGE);
    }

    @Test
    void unsentDataCountsAsBacklogUntilItArrives() {
        link.send(LIVE, 1, LARGE + 100_000);
        link.send(CLIENT, 1, LARGE + 100_000);
        link.transmit(1);
        assertThat(link.sender().unacknowledgedBytes()).isGreaterThan(2L * LARGE);

        link.drain();
        assertThat(link.sender().unacknowledgedBytes()).isZero();
    }

    @Test
    void closingDuringTransferDeliversNothingOfItsStream() {
        link.send(LIVE, 1, LARGE);
        link.send(LIVE, 1, 10);
        link.transmit(FEW_CHUNKS);

        link.sender().close("test");
        link.drain();

        assertThat(link.received).isEmpty();
    }

    /** Each word is a control frame's type and payload. All but the last are valid. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "0b00",
                "0bffffffff01",
                "0b7fffffff01",
                "0b000000010102",
                "0b0000000301 0b0000000101",
                "0b0000000201 0c0005",
                "0b0000000201 0b0000000101 0c00",
                "0b0000000101 0cff09",
                "0b0000000101 0d00",
                "0b0000000101 0d00000000000000000000000000000000 0c0005"
            })
    void malformedTransferClosesTheLink(String frames) {
        for (String frame : frames.split(" ", -1)) {
            assertThat(link.receiver().isOpen()).isTrue();
            link.injectControlFrame(HexFormat.of().parseHex(frame));
        }

        assertThat(link.receiver().isOpen()).isFalse();
    }

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("link.rounds", 20));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void deliversEachFrameOnceAndInOrder(long seed) {
        Random random = new Random(seed);
        List<byte[]> bodies = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            bodies.add(SimulatedLink.content(i, i < 3 ? 2_000 : 200_000 + random.nextInt(LARGE)));
        }
        link.isChunkingEnabled = random.nextBoolean();
        for (int step = 0; step < 400; step++) {
            switch (random.nextInt(40)) {
                case 0 -> link.reconnect();
                case 1 -> link.advanceMillis(1_500);
                case 2 -> link.isChunkingEnabled = true;
                case 3 -> link.withholdCredit(random.nextInt(4) > 0);
                case 4, 5, 6, 7, 8, 9, 10, 11 -> link.transmit(random.nextInt(1024 << random.nextInt(14)));
                default -> sendRandomFrame(random, bodies);
            }
        }
        link.withholdCredit(false);
        link.drain();

        assertThat(link.received).containsExactlyInAnyOrderElementsOf(link.sent);
        for (int i = 0; i < link.received.size(); i++) {
            Frame frame = link.received.get(i);
            assertThat(link.received.subList(0, i)).noneMatch(earlier -> mustPrecede(frame, earlier));
        }
        assertThat(TrafficClass.values()).allMatch(link.sender()::isWritable);
        assertThat(link.sender().waitingBytes()).isZero();
    }

    private void sendRandomFrame(Random random, List<byte[]> bodies) {
        int bytes = switch (random.nextInt(20)) {
            case 0 -> 4 + random.nextInt(2 * LARGE);
            case 1 -> ChunkedTransfer.CHUNK_BYTES * (4 + random.nextInt(2)) - 1 + random.nextInt(3);
            case 2 -> 4 + random.nextInt(100_000);
            default -> 4 + random.nextInt(500);
        };
        link.send(
                TrafficClass.values()[random.nextInt(TrafficClass.COUNT)],
                random.nextInt(20) == 0 ? Segment.ALL_STREAMS : random.nextInt(5),
                bytes,
                random.nextInt(5) == 0 ? bodies.get(random.nextInt(bodies.size())) : null);
    }

    private static boolean mustPrecede(Frame a, Frame b) {
        boolean isOrdered = a.trafficClass() == b.trafficClass()
                ? a.stream() == b.stream() || a.stream() == Segment.ALL_STREAMS || b.stream() == Segment.ALL_STREAMS
                : a.trafficClass() == LIVE && b.trafficClass() == BACKFILL;
        return isOrdered && a.number() < b.number();
    }
}
