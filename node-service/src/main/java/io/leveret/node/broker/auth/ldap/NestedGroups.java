package io.leveret.node.broker.auth.ldap;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The groups that contain a user, directly or through other groups. Incomplete if the search hit a limit. */
record NestedGroups(Set<String> dns, boolean isComplete) {
    static final int MAX_LEVELS = 16;
    static final int MAX_GROUPS = 2_000;

    /** Batch size. A user may be in hundreds of groups, and one round trip per group would take seconds. */
    private static final int MEMBERS_PER_SEARCH = 50;

    /** The location of the groups, and the attribute that lists their members. */
    record Search(String base, Directory.Depth depth, String attribute) {}

    static NestedGroups resolve(String userDn, Search search, Directory directory) throws RejectedException {
        Set<String> groups = new LinkedHashSet<>();
        boolean isComplete = true;
        List<String> members = List.of(userDn);
        for (int level = 0; level < MAX_LEVELS && !members.isEmpty(); level++) {
            List<String> parents = new ArrayList<>();
            for (int from = 0; from < members.size(); from += MEMBERS_PER_SEARCH) {
                List<String> batch = members.subList(from, Math.min(members.size(), from + MEMBERS_PER_SEARCH));
                Directory.SearchMatches matches =
                        directory.search(search.base(), search.depth(), search.attribute(), batch);
                isComplete &= matches.isComplete();
                for (String groupDn : matches.dns()) {
                    if (groups.add(groupDn)) {
                        parents.add(groupDn);
                    }
                }
                if (groups.size() > MAX_GROUPS) {
                    return new NestedGroups(groups, false);
                }
            }
            members = parents;
        }
        return new NestedGroups(groups, isComplete && members.isEmpty());
    }
}
