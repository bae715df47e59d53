package io.leveret.node.broker.auth.ldap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.AccessCheck;
import io.leveret.node.broker.auth.Authorizer;
import io.leveret.node.broker.auth.Permission;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueryTest {
    private static final String TRUE = "{constant,true}";
    private static final VhostName SHOP = new VhostName("shop");
    private static final AccessCheck WRITE =
            AccessCheck.resource(AccessCheck.Kind.QUEUE, SHOP, "a.n-orders", Permission.WRITE);

    private final Map<String, Map<String, List<String>>> entries = new HashMap<>(Map.of(
            "uid=a.n", Map.of("ou", List.of("shop", "^a"), "mail", List.of("a@b"), "title", List.of("(")),
            "cn=team", Map.of("member", List.of("uid=a.n", "cn=all")),
            "cn=all", Map.of("member", List.of("cn=team")),
            "cn=shop", Map.of("owner", List.of("uid=a.n"))));
    private final List<String> notes = new ArrayList<>();
    private int searches;

    private final Directory directory = new Directory() {
        @Override
        public SearchMatches search(String base, Depth depth, String attribute, List<String> values)
                throws RejectedException {
            searches++;
            if (depth == Depth.BASE) {
                read(base, depth, attribute);
            }
            return new SearchMatches(
                    entries.keySet().stream()
                            .filter(dn -> depth != Depth.BASE || dn.equals(base))
                            .filter(dn -> entries.get(dn).getOrDefault(attribute, List.of()).stream()
                                    .anyMatch(values::contains))
                            .toList(),
                    true);
        }

        @Override
        public Map<String, List<String>> read(String dn, Depth depth, String attribute) throws RejectedException {
            if (!entries.containsKey(dn)) {
                throw new RejectedException("no such object");
            }
            Map<String, List<String>> found = new HashMap<>(entries.get(dn));
            found.keySet().removeIf(each -> !each.equalsIgnoreCase(attribute));
            return found;
        }
    };

    private static Queries queries(String resource, String topic) {
        return new Queries(TRUE, resource, topic, "[]", "o=groups");
    }

    private Outcome evaluate(String query) {
        return queries(query, TRUE)
                .queryFor(WRITE)
                .evaluate(new QueryContext(new Variables("a.n", "uid=a.n", WRITE, false), directory, notes::add));
    }

    private static Authorizer rights(String resource, String topic) {
        return new LdapAuthorizer("a.n", "uid=a.n", null, queries(resource, topic), null);
    }

    /** The last column is the answer without a server. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {constant,false}                                                        | NO      | false
            {exists,"cn=${vhost}"}                                                  | YES     |
            {exists,"cn=gone"}                                                      | ERROR   |
            {in_group,"cn=team"}                                                    | YES     |
            {in_group,"cn=all"}                                                     | NO      |
            {in_group,"cn=${vhost}","owner"}                                        | YES     |
            {in_group_nested,"cn=all"}                                              | YES     |
            {in_group_nested,"cn=shop"}                                             | NO      |
            {in_group_nested,"cn=shop","owner",one_level}                           | YES     |
            {in_group_nested,"CN=All"}                                              | ERROR   |
            {for,[{permission,read,{constant,false}},{resource,queue,{constant,true}}]} | YES | true
            {for,[{vhost,<<"shop">>,{in_group,"cn=team"}}]}                         | YES     |
            {for,[{name,<<"other">>,{constant,true}}]}                              | ERROR   | false
            {for,[{routing_key,<<"">>,{constant,true}}]}                            | ERROR   | false
            {equals,"${resource}:${permission}",{string,"queue:write"}}             | YES     | true
            {equals,"${ad_user}","${ad_user}"}                                      | ERROR   | false
            {equals,{attribute,"${user_dn}","ou"},"${vhost}"}                       | YES     |
            {equals,"a@b",{attribute,"${user_dn}","MAIL"}}                          | ERROR   |
            {equals,{attribute,"${user_dn}","sn"},{attribute,"${user_dn}","sn"}}    | NO      |
            {match,"${name}","^${username}-"}                                       | YES     | true
            {match,"ann-orders","^${username}-"}                                    | NO      | false
            {match,"${name}",{attribute,"${user_dn}","ou"}}                         | YES     |
            {match,{attribute,"${user_dn}","ou"},"^sh"}                             | YES     |
            {match,{attribute,"${user_dn}","ou"},{attribute,"${user_dn}","ou"}}     | ERROR   |
            {match,"${name}",{attribute,"${user_dn}","title"}}                      | ABORTED |
            {'and',[]}                                                              | YES     | true
            {'and',[{constant,false},{exists,"cn=team"}]}                           | NO      | false
            {'and',[{constant,true},{exists,"cn=team"}]}                            | YES     |
            {'or',[]}                                                               | NO      | false
            {'or',[{constant,true},{exists,"cn=gone"}]}                             | YES     | true
            {'or',[{exists,"cn=gone"},{constant,true}]}                             | YES     |
            {'not',{in_group,"cn=all"}}                                             | YES     |
            {'not',{equals,{attribute,"${user_dn}","sn"},"x"}}                      | YES     |
            {'not',{in_group,"cn=gone"}}                                            | ABORTED |
            {'not',{'not',{for,[]}}}                                                | ABORTED | false
            {'not',{'or',[{exists,"cn=gone"},{constant,false}]}}                    | ABORTED |
            {'not',{'and',[{exists,"cn=gone"},{constant,true}]}}                    | ABORTED |
            {'not',{match,{attribute,"cn=gone","ou"},"x"}}                          | ABORTED |
            {'or',[{'not',{exists,"cn=gone"}},{constant,true}]}                     | ABORTED |
            """)
    void eachFormHasItsOutcome(String query, Outcome outcome, Boolean known) {
        assertThat(evaluate(query)).isEqualTo(outcome);
        assertThat(rights(query, TRUE).checkLocally(WRITE)).isEqualTo(known);
    }

    @Test
    void notesNameTheGroupsAndOneSearchOfNestedGroupsServesAll() {
        evaluate("{'or',[{in_group_nested,\"cn=shop\"},{in_group_nested,\"CN=All\"},{in_group_nested,\"cn=all\"}]}");

        assertThat(notes)
                .containsExactly(
                        "not a member of cn=shop",
                        "the query has CN=All, but must spell it as the server does: cn=all",
                        "member of cn=all");
        assertThat(searches).isEqualTo(3);
    }

    @Test
    void aGroupBeyondTheDeepestLevelIsAnErrorAndNotANo() {
        for (int level = 1; level <= NestedGroups.MAX_LEVELS + 1; level++) {
            entries.put("cn=" + level, Map.of("member", List.of(level == 1 ? "uid=a.n" : "cn=" + (level - 1))));
        }

        assertThat(evaluate("{in_group_nested,\"cn=16\"}")).isEqualTo(Outcome.YES);
        assertThat(evaluate("{in_group_nested,\"cn=17\"}")).isEqualTo(Outcome.ERROR);
    }

    @Test
    void manyGroupsTakeFewSearchesAndTooManyAreAnError() {
        for (int i = 0; i < NestedGroups.MAX_GROUPS - 2; i++) {
            entries.put("cn=" + i, Map.of("member", List.of("uid=a.n")));
        }
        assertThat(evaluate("{in_group_nested,\"cn=shop\"}")).isEqualTo(Outcome.NO);
        assertThat(searches).isLessThan(50);

        entries.put("cn=more", Map.of("member", List.of("uid=a.n")));
        assertThat(evaluate("{in_group_nested,\"cn=shop\"}")).isEqualTo(Outcome.ERROR);
    }

    @Test
    void scopesAreWhatHoldsForEveryNameWithoutAServer() {
        String byPermission = """
                {for,[{permission,configure,{'not',{match,"${name}","^amq"}}},
                      {permission,write,{equals,"${vhost}","shop"}},
                      {permission,read,{constant,true}}]}""";
        String someKeys = "{'or',[{equals,\"${permission}\",\"read\"},{match,\"${routing_key}\",\"\"}]}";

        assertThat(rights(byPermission, someKeys).scopesIn(SHOP))
                .map(Object::toString)
                .containsExactly("write:shop/*", "read:shop/*/*");
        assertThat(rights("{in_group,\"cn=team\"}", TRUE).scopesIn(SHOP)).isEmpty();
        assertThat(rights("{for,[{resource,queue,{constant,true}}]}", TRUE).scopesIn(SHOP))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'or',[{in_grup,"cn=a"}]}             | at {in_grup,"cn=a"}: expected constant, exists
            {constant,yes}                        | at {constant,yes}: expected true or false
            {in_group}                            | expected {in_group, DN[, Attribute]}
            {exists,cn}                           | at cn: expected text
            {exists,"cn=${user}"}                 | unknown variable 'user'
            {equals,"${variable_map.username}",""} | unknown variable 'variable_map.username'
            {'and',{constant,true}}               | expected a list
            {for,[{name,"a",{constant,true}}]}    | expected <<"a">>
            {for,[{permission,"read",{constant,true}}]} | expected configure or write or read
            {match,"${name}","("}                 | at "(": invalid regular expression
            {equals,{constant,true},"a"}          | at {constant,true}: expected "text"
            {in_group_nested,"cn=a"}              | needs auth_ldap.group_lookup_base
            {constant,true                        | auth_ldap.topic_access_query
            """)
    void aFaultyQuerySaysWhere(String query, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Queries(TRUE, TRUE, query, "[]", null))
                .withMessageStartingWith("auth_ldap.topic_access_query: ")
                .withMessageContaining(message);
    }
}
