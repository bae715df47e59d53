package io.leveret.node.broker.auth.ldap;

import java.util.List;
import java.util.Map;

/** The searches that queries need. They block, and a failure of the server is an unchecked exception. */
interface Directory {
    enum Depth {
        BASE,
        ONE_LEVEL,
        SUBTREE
    }

    /** @param isComplete false if a size limit has cut the list */
    record SearchMatches(List<String> dns, boolean isComplete) {}

    /** The entries whose attribute has one of these values. */
    SearchMatches search(String base, Depth depth, String attribute, List<String> values) throws RejectedException;

    /** The values of the first entry that has the attribute, under the name that the server gives it. Empty if none has it. */
    Map<String, List<String>> read(String dn, Depth depth, String attribute) throws RejectedException;
}
