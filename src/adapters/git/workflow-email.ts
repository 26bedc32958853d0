/**
 * The address of GitHub's Actions bot, for the commits that a workflow adds to a pull request. Rulesets can demand a
 * further approval for a commit whose address belongs to no account.
 */
export const WORKFLOW_EMAIL = "41898282+github-actions[bot]@users.noreply.github.com";
