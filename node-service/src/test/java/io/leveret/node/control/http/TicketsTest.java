package io.leveret.node.control.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.UserName;
import io.leveret.node.broker.auth.Account;
import io.leveret.node.broker.auth.ChainLink;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.runtime.Randomness;
import io.leveret.node.runtime.SecureRandomness;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

class TicketsTest {
    /** {@link #TICKET}, encrypted by release 1.1.0. */
    private static final String ENCRYPTED =
            "gyYpsEmnwY8snliIZ2SfVm9bwQx_doNkiKC4qi1g7llPFoTqOWqHPxrDZqwW6ikPx5uQ7RyjnCDDmKlN"
                    + "zCuk19jbRx7kUOjTMzOnXIQMRHjgMwsAQhDfczSEhDK7_2FPCa6ZCr3yynfH6yu2mrIiea27lfNQ4KDp"
                    + "1suF6derUlZaExtxbq6wwqybzfVSJEEVPEPJj66kW53HfZL-L76xOxXzHpxY5tVd9dUU8rBX4Mbh9qkQ"
                    + "7CxsCpPlMWOGWN9ahusntEDmKJcKL82CJTY5A3L4Dpxp7hocaPXjlDAjP7eVEgH3NuEmTF7PSjv-GJaH"
                    + "2dXDcf4a0XSi2_JKtKOmloXXQF6sE4EvDk6uq9pm9TzNDnfERiYieYJHuzT2hIxtA5OjmbmYNPs";

    private static final Tickets.Ticket TICKET = new Tickets.Ticket(
            new Login(
                    ChainLink.parse("ldap+http"),
                    new Account(new UserName("alice"), List.of("management"), 1234, List.of("uid=alice")),
                    "192.0.2.1"),
            "password");

    private final Tickets tickets = new Tickets("the secret\n", new SecureRandomness());

    @Test
    void decryptsATicketOfAnEarlierRelease() {
        assertThat(tickets.decrypt(ENCRYPTED)).isEqualTo(TICKET);
    }

    @Test
    void encryptsLikeAnEarlierReleaseGivenTheSameSalt() {
        Randomness sameSalt = new Randomness() {
            @Override
            public void fill(byte[] bytes) {
                System.arraycopy(Base64.getUrlDecoder().decode(ENCRYPTED), 0, bytes, 0, bytes.length);
            }

            @Override
            public long nextLong() {
                throw new UnsupportedOperationException();
            }
        };

        assertThat(new Tickets("the secret", sameSalt).encrypt(TICKET)).isEqualTo(ENCRYPTED);
    }

    @Test
    void rejectsForeignAndMalformedTickets() {
        String foreign = new Tickets("another secret", new SecureRandomness()).encrypt(TICKET);
        for (String value : List.of(foreign, "", "not Base64", ENCRYPTED.substring(0, 40), ENCRYPTED.substring(4))) {
            assertThatThrownBy(() -> tickets.decrypt(value)).isInstanceOf(ControlApiException.class);
        }
    }
}
