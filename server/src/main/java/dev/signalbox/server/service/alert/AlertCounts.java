package dev.signalbox.server.service.alert;

import java.util.concurrent.atomic.LongAdder;

/**
 * What this server has done with alerts since it started.
 *
 * @param sent messages that a receiver accepted
 * @param failures attempts that failed for at least one recipient
 * @param rejected messages whose full text was rejected
 * @param dropped messages that were given up after a rejection, or with a recipient still pending
 */
public record AlertCounts(
    LongAdder sent, LongAdder failures, LongAdder rejected, LongAdder dropped) {
  AlertCounts() {
    this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
  }
}
