package io.leveret.model;

/** Computes the Levenshtein distance, to suggest corrections for misspelt words. Deterministic. */
public final class EditDistance {
    private EditDistance() {}

    /** Returns the number of insertions, deletions and substitutions that turn one string into the other. */
    public static int between(String first, String second) {
        int[] row = new int[second.length() + 1];
        for (int i = 0; i < row.length; i++) {
            row[i] = i;
        }
        for (int i = 1; i <= first.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j < row.length; j++) {
                int substitutionCost = diagonal + (first.charAt(i - 1) == second.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(substitutionCost, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[second.length()];
    }
}
