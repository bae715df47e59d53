package io.leveret.node.broker.diagnosis;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a growing backlog from bursts. Time is divided into steps, and the backlog is growing if its lowest
 * length has risen from each step to the next, four times in a row. A burst that drains, even partly, lowers or keeps
 * that minimum. Steps of a quarter period find steady growth; those of one and five periods find bursts that pile up.
 *
 * <p>The result depends only on the lengths and their times, not on how often {@link #update} is called, so no timer
 * is needed. Deterministic; not thread-safe.
 */
public final class BacklogTrend {
    private static final int INTERVALS_PER_PERIOD = 4;
    private static final int MIN_RISES = 4;

    /** Smaller growth is normal for a busy queue. */
    private static final int MIN_GROWTH_MESSAGES = 30;

    /** So is growth below this part of the messages that arrive in one period. */
    private static final double MIN_GROWTH_FRACTION = 0.05;

    /** After this many intervals without a change, every run has ended. */
    private static final int MAX_IDLE_INTERVALS = 64;

    private final long intervalMillis;
    private final long startMillis;
    private final List<Run> runs =
            List.of(new Run(1), new Run(INTERVALS_PER_PERIOD), new Run(5 * INTERVALS_PER_PERIOD));
    private long interval;
    private long length;
    private long lowest;
    private long published;

    public BacklogTrend(long periodMillis, long nowMillis, long length, long published) {
        this.intervalMillis = intervalMillis(periodMillis);
        this.startMillis = nowMillis;
        this.length = length;
        this.lowest = length;
        this.published = published;
    }

    /** Returns the shortest step. A backlog that is younger needs no trend. */
    public static long intervalMillis(long periodMillis) {
        return Math.max(1, periodMillis / INTERVALS_PER_PERIOD);
    }

    /** Records the backlog and the total number of publishes, which had their previous values until now. */
    public void update(long nowMillis, long newLength, long newPublished) {
        if (nowMillis - startMillis >= (interval + 1) * intervalMillis) {
            long current = (nowMillis - startMillis) / intervalMillis;
            interval = Math.max(interval, current - MAX_IDLE_INTERVALS);
            while (interval < current) {
                interval++;
                endInterval();
            }
        }
        length = newLength;
        lowest = Math.min(lowest, newLength);
        published = newPublished;
    }

    private void endInterval() {
        boolean isShorterRunGrowing = false;
        for (Run run : runs) {
            if (isShorterRunGrowing) {
                // Otherwise a longer step would report the same growth for many minutes after its end.
                run.reset();
            } else {
                run.endInterval();
                isShorterRunGrowing = run.isGrowing;
            }
        }
        lowest = length;
    }

    /** Returns the growth, or null if the backlog is not growing. */
    public FlowSnapshot.@Nullable Growth growth() {
        for (Run run : runs) {
            if (run.isGrowing && Math.min(lowest, run.stepLowest) > run.lastLowest) {
                return new FlowSnapshot.Growth(run.perSecond, run.rises * run.intervals * intervalMillis);
            }
        }
        return null;
    }

    /** The consecutive steps of one size in which the lowest length has risen. */
    private final class Run {
        private final int intervals;
        private long stepLowest = Long.MAX_VALUE;
        private long lastLowest = Long.MAX_VALUE;
        private long firstLowest;
        private long firstPublished;
        private long rises;
        private double perSecond;
        private boolean isGrowing;

        Run(int intervals) {
            this.intervals = intervals;
        }

        void reset() {
            stepLowest = Long.MAX_VALUE;
            lastLowest = Long.MAX_VALUE;
            isGrowing = false;
        }

        void endInterval() {
            stepLowest = Math.min(stepLowest, lowest);
            if (interval % intervals != 0) {
                return;
            }
            if (stepLowest > lastLowest) {
                double rate = (stepLowest - lastLowest) * 1_000.0 / (intervals * intervalMillis);
                perSecond = rises == 0 ? rate : (perSecond + rate) / 2;
                rises++;
                isGrowing |= rises >= MIN_RISES && isSignificant();
            } else {
                rises = 0;
                isGrowing = false;
                firstLowest = stepLowest;
                firstPublished = published;
            }
            lastLowest = stepLowest;
            stepLowest = Long.MAX_VALUE;
        }

        private boolean isSignificant() {
            double perPeriod = (published - firstPublished) * (double) INTERVALS_PER_PERIOD / (rises * intervals);
            return stepLowest - firstLowest >= Math.max(MIN_GROWTH_MESSAGES, perPeriod * MIN_GROWTH_FRACTION);
        }
    }
}
