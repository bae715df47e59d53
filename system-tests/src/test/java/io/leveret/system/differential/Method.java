package io.leveret.system.differential;

import java.util.Arrays;

/** The AMQP methods, with their {@link Wire} signatures. */
enum Method {
    START(10, 10, ""),
    START_OK(10, 11, "FsSs"),
    TUNE(10, 30, ""),
    TUNE_OK(10, 31, "242"),
    OPEN(10, 40, "ss1"),
    OPEN_OK(10, 41, ""),
    CLOSE(10, 50, "2s22"),
    CLOSE_OK(10, 51, ""),
    CHANNEL_OPEN(20, 10, "s"),
    CHANNEL_OPEN_OK(20, 11, ""),
    FLOW(20, 20, "1"),
    FLOW_OK(20, 21, "1"),
    CHANNEL_CLOSE(20, 40, "2s22"),
    CHANNEL_CLOSE_OK(20, 41, ""),
    ACCESS(30, 10, "s1"),
    ACCESS_OK(30, 11, ""),
    EXCHANGE_DECLARE(40, 10, "2ss1F"),
    EXCHANGE_DECLARE_OK(40, 11, ""),
    EXCHANGE_DELETE(40, 20, "2s1"),
    EXCHANGE_DELETE_OK(40, 21, ""),
    EXCHANGE_BIND(40, 30, "2sss1F"),
    EXCHANGE_BIND_OK(40, 31, ""),
    EXCHANGE_UNBIND(40, 40, "2sss1F"),
    EXCHANGE_UNBIND_OK(40, 51, ""),
    DECLARE(50, 10, "2s1F"),
    DECLARE_OK(50, 11, "s44"),
    BIND(50, 20, "2sss1F"),
    BIND_OK(50, 21, ""),
    PURGE(50, 30, "2s1"),
    PURGE_OK(50, 31, "4"),
    DELETE(50, 40, "2s1"),
    DELETE_OK(50, 41, "4"),
    UNBIND(50, 50, "2sssF"),
    UNBIND_OK(50, 51, ""),
    QOS(60, 10, "421"),
    QOS_OK(60, 11, ""),
    CONSUME(60, 20, "2ss1F"),
    CONSUME_OK(60, 21, "s"),
    CANCEL(60, 30, "s1"),
    CANCEL_OK(60, 31, "s"),
    PUBLISH(60, 40, "2ss1"),
    RETURN(60, 50, "2sss"),
    DELIVER(60, 60, "s81ss"),
    GET(60, 70, "2s1"),
    GET_OK(60, 71, "81ss4"),
    GET_EMPTY(60, 72, ""),
    ACK(60, 80, "81"),
    REJECT(60, 90, "81"),
    RECOVER(60, 110, "1"),
    RECOVER_OK(60, 111, ""),
    NACK(60, 120, "81"),
    CONFIRM(85, 10, "1"),
    CONFIRM_OK(85, 11, ""),
    TX(90, 10, ""),
    TX_OK(90, 11, ""),
    COMMIT(90, 20, ""),
    COMMIT_OK(90, 21, ""),
    ROLLBACK(90, 30, ""),
    ROLLBACK_OK(90, 31, "");

    final int id;
    final String signature;

    Method(int classId, int methodId, String signature) {
        this.id = classId << 16 | methodId;
        this.signature = signature;
    }

    static Method of(int id) {
        return Arrays.stream(values())
                .filter(each -> each.id == id)
                .findFirst()
                .orElseThrow(
                        () -> new AssertionError("the broker sent the method " + (id >> 16) + "." + (id & 0xffff)));
    }

    boolean hasContent() {
        return this == RETURN || this == DELIVER || this == GET_OK;
    }
}
