package io.leveret.node.control.definitions;

import java.util.List;

/** The fields that keep their value if an entry omits them. All others get their default, which a plan shows as a change. */
enum OmittedField {
    PASSWORD("users", "the password", "To remove it, set password_hash to \"\""),
    USER_LIMITS("users", "the limits", "To lift them, set limits to {}"),
    DESCRIPTION("vhosts", "the description and tags", "To remove them, set description to \"\""),
    DEFAULT_QUEUE_TYPE("vhosts", "the default queue type", "To remove it, set default_queue_type to \"undefined\""),
    PROTECTION("vhosts", "the deletion protection", "To remove it, set protected_from_deletion to false"),
    AUTHOR("parameters", "the author", "To change it, set author");

    private final String section;
    private final String subject;
    private final String advice;

    OmittedField(String section, String subject, String advice) {
        this.section = section;
        this.subject = subject;
        this.advice = advice;
    }

    String section() {
        return section;
    }

    /** Describes that the named objects keep this field. */
    String describe(List<String> names) {
        String kind = names.size() == 1 ? section.substring(0, section.length() - 1) : section;
        return "%s of %s %s, which the file omits. %s".formatted(subject, kind, NameList.of(names), advice);
    }
}
