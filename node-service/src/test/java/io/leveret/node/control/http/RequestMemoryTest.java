package io.leveret.node.control.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RequestMemoryTest {
    private final RequestMemory memory = new RequestMemory(400);

    @Test
    void requestsShareTheMemoryAndReturnIt() {
        RequestMemory.Share one = memory.share();
        RequestMemory.Share two = memory.share();
        assertThat(one.take(60)).isTrue();
        assertThat(two.take(40)).isTrue();
        assertThat(two.take(1)).isFalse();
        assertThat(one.take(1)).isFalse();
        one.close();
        assertThat(two.take(60)).isTrue();
        two.close();
        two.close();
        assertThat(memory.share().take(100)).isTrue();
    }

    @Test
    void aSingleRequestMayTakeMoreElseItWouldNeverBeAnswered() {
        RequestMemory.Share one = memory.share();
        assertThat(one.take(50)).isTrue();
        assertThat(one.take(5_000)).isTrue();
        assertThat(memory.share().take(1)).isFalse();
    }

    @Test
    void aRequestThatHasEndedTakesNothing() {
        RequestMemory.Share one = memory.share();
        one.close();
        assertThat(one.take(1)).isFalse();
        RequestMemory.Share two = memory.share();
        assertThat(two.take(100)).isTrue();
    }
}
