package io.leveret.admin.definitions;

import org.jspecify.annotations.Nullable;

/**
 * A file that was uploaded on the Definitions page, with the last step that was run on it. Immutable.
 *
 * @param id the part of the page's URL that selects this upload
 * @param user the identity of the only user who may see it
 * @param result null while the step is running
 */
public record Upload(
        String id,
        String user,
        Source source,
        Step step,
        @Nullable UploadResult result) {

    /** What the page can do with a file. */
    public enum Step {
        PLAN("The file cannot be planned. Nothing was changed."),
        APPLY("The file could not be applied."),
        DRY_RUN("The file cannot be imported. Nothing was changed."),
        IMPORT("The file could not be imported.");

        private final String failure;

        Step(String failure) {
            this.failure = failure;
        }

        /** Returns the heading for an error in this step. */
        public String failure() {
            return failure;
        }

        public boolean isPreview() {
            return this == PLAN || this == DRY_RUN;
        }
    }

    /** The file, and the options that were chosen with it. */
    public static final class Source {
        private final String name;
        private final byte[] content;
        private final String vhost;
        private final String prune;

        /** An empty {@code vhost} means the whole cluster. {@code prune} has comma-separated kinds. */
        Source(String name, byte[] content, String vhost, String prune) {
            this.name = name;
            this.content = content;
            this.vhost = vhost;
            this.prune = prune;
        }

        public String name() {
            return name;
        }

        byte[] content() {
            return content;
        }

        String vhost() {
            return vhost;
        }

        String prune() {
            return prune;
        }
    }

    Upload startStep(Step next) {
        return new Upload(id, user, source, next, null);
    }

    Upload withResult(UploadResult newResult) {
        return new Upload(id, user, source, step, newResult);
    }

    public boolean isRunning() {
        return result == null;
    }

    /** Whether the cluster has been changed as the file says, so that no step remains. */
    public boolean isComplete() {
        return result != null && !step.isPreview() && result.errors().isEmpty();
    }

    /** Whether the last step has produced the plan with this id. */
    boolean hasPlan(String planId) {
        return step == Step.PLAN
                && result != null
                && result.plan() != null
                && result.plan().id().equals(planId);
    }

    public boolean canApply() {
        return step == Step.PLAN
                && result != null
                && result.plan() != null
                && !result.plan().changes().isEmpty();
    }

    public boolean canImport() {
        return step == Step.DRY_RUN && result != null && result.errors().isEmpty();
    }

    public boolean isForCluster() {
        return source.vhost.isEmpty();
    }

    /** Describes the target and what is pruned: "Virtual host shop · Prunes policies, bindings". */
    public String options() {
        String target = isForCluster() ? "The whole cluster" : "Virtual host " + source.vhost;
        boolean prunes = !source.prune.isEmpty() && (step == Step.PLAN || step == Step.APPLY);
        return target + " · "
                + (prunes ? "Prunes " + source.prune.replace(",", ", ").replace('_', ' ') : "Removes no objects");
    }

    String path() {
        return "/definitions?upload=" + id;
    }
}
