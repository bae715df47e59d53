package io.leveret.node.control.spi;

/** Sets the limits at which this node raises alarms. */
public interface AlarmControl {
    /** Sets the memory limit as a fraction of the machine's memory. */
    void setMemoryLimitFraction(double fraction);

    void setMemoryLimitBytes(long bytes);

    /** Sets the free disk space below which the disk alarm is raised. */
    void setDiskLimitBytes(long bytes);

    /** Sets the minimum free disk space as a fraction or multiple of the machine's memory. */
    void setDiskLimitFraction(double fraction);
}
