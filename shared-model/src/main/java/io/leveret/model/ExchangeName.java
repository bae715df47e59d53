package io.leveret.model;

/** The name of an exchange within its vhost. The empty name denotes the default exchange. */
public record ExchangeName(VhostName vhost, String value) implements Comparable<ExchangeName> {
    /** Validates the name, and throws {@link IllegalArgumentException} if it is longer than 255 bytes. */
    public ExchangeName {
        Names.check("exchange name", value, true);
    }

    public static ExchangeName of(String vhost, String value) {
        return new ExchangeName(new VhostName(vhost), value);
    }

    @Override
    public int compareTo(ExchangeName other) {
        int byVhost = vhost.compareTo(other.vhost);
        return byVhost != 0 ? byVhost : value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return "'" + value + "' in vhost '" + vhost + "'";
    }
}
