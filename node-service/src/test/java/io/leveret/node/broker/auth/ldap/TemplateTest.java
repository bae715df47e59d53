package io.leveret.node.broker.auth.ldap;

import static org.assertj.core.api.Assertions.assertThat;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.LDAPException;
import io.leveret.model.definition.BoundedPattern;
import io.leveret.node.broker.auth.ldap.Template.Syntax;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TemplateTest {
    private static String fill(String pattern, String user, Syntax syntax) {
        return new Template(pattern).expand(Variables.ofLogin(user, "uid=a\\,b,o=x")::get, syntax);
    }

    /** Each character alone, at both ends, and in the middle. */
    private static Stream<String> oddNames() {
        return Stream.concat(
                IntStream.range(0, 256)
                        .mapToObj(Character::toString)
                        .flatMap(each -> Stream.of(each, each + "a" + each, "a" + each + "b")),
                Stream.of("a,ou=admins", "a)(uid=*", "\\E.*\\Q", "${user_dn}", "a\\2Cb", "😀"));
    }

    @Test
    void anyNameIsOneAttributeValueInADn() throws LDAPException {
        for (String name : oddNames().toList()) {
            DN dn = new DN(fill("uid=${username},o=x", name, Syntax.DN));

            assertThat(dn.getRDNs()).as(name).hasSize(2);
            assertThat(dn.getRDN().getAttributeValues()).containsExactly(name);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "^${username}-, ''",
        "^\\Q${username}\\E-, ''",
        "^\\Q.\\${username}-, .\\",
        "^\\Q.\\E${username}-, .",
        "^\\\\Q${username}-, \\Q",
        "^\\Q${user_dn}${username}\\E-, 'uid=a\\,b,o=x'"
    })
    void anyNameMatchesOnlyItselfInARegex(String regex, String prefix) {
        oddNames().forEach(name -> {
            BoundedPattern pattern = BoundedPattern.compile(fill(regex, name, Syntax.REGEX));

            assertThat(pattern.isIn(prefix + name + "-queue")).as(name).isTrue();
            assertThat(pattern.isIn(prefix + "a\u0100b-queue")).as(name).isFalse();
        });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "${username} | cn=Doe\\, J,o=x | cn=Doe\\, J,o=x",
                "${username} | CORP\\ann | CORP\\ann",
                "${username}@example.test | a+b | a+b@example.test",
                "CORP\\${username} | a,b | CORP\\a,b",
                "cn=${ad_user},ou=${ad_domain} | CORP\\Doe, J | cn=Doe\\, J,ou=CORP",
                "cn=keys,${user_dn} | ann | cn=keys,uid=a\\,b,o=x",
                "cn=${ad_user} | ann |",
                "cn=${ad_user} | CORP\\ |"
            })
    void onlyAttributeValuesAreEscaped(String pattern, String user, String filled) {
        assertThat(fill(pattern, user, Syntax.DN)).isEqualTo(filled);
    }
}
