package io.leveret.node.broker.auth.ldap;

import java.util.List;
import java.util.Map;

/** The LDAP searches that queries need. They block, and throw an unchecked exception if the server fails. */
interface Directory {
    enum Depth {
        BASE,
        ONE_LEVEL,
        SUBTREE
    }

    /** @param isComplete false if the list was truncated by a size limit */
    record SearchMatches(List<String> dns, boolean isComplete) {}

    /** Returns the entries whose attribute has any of the given values. */
    SearchMatches search(String base, Depth depth, String attribute, List<String> values) throws RejectedException;

    /** Reads an attribute from the first entry that has it. The map key is its name as the server spells it. */
    Map<String, List<String>> read(String dn, Depth depth, String attribute) throws RejectedException;
}
