/** Explanations of the codes for GitHub repository settings and for `/rollcall` comment replies. */
export const GITHUB_CODE_EXPLANATIONS: Readonly<Record<string, string>> = {
  "actions-enabled": "Workflows cannot run, or may not use the actions that they need. Allow both in the settings.",
  "actions-pinned": "Actions can be used by tag, and a tag can be moved. Require them to be pinned by commit.",
  "admin-bypass": "An administrator can merge what the rules of main forbid.",
  "api-url": "GITHUB_API_URL must be an https address, because a token is sent there.",
  "check-retention":
    "Reviewed plans are stored in check runs, which GitHub deletes after a short time. Increase the retention, or comment /rollcall plan before a late merge.",
  "check-source": "Anyone with write permission can post the required check. Accept it only from GitHub Actions.",
  "code-owner-review":
    "Code owners are asked for a review, but a merge does not need it. Require it in the branch rules.",
  "deploy-key":
    "The workflows cannot push, because their deploy key is missing or disabled. Run rollcall github setup --apply.",
  "nothing-to-accept": "/rollcall accept works on the pull request or issue where a refused run posted its plan.",
  "self-approval":
    "The branch rules require an approval, so the author of the newest merge cannot accept its plan. Ask someone else.",
  environment: "The environment rollcall is missing, so every workflow could read the SSH key. Create it.",
  "environment-branches":
    "An environment with keys is not limited to the default branch. Select that branch and no other.",
  "execution-policy":
    "A policy of the repository or its owner may stop a workflow. Allow the workflows' events, and the actor github-actions[bot].",
  "fleet-secret":
    "Runs do not get a secret that the fleet needs. Store it in the environment rollcall, and update the workflows.",
  forbidden:
    "GitHub refuses the token. Settings need the token of an administrator, and a job needs the right in its permissions.",
  "key-before-merge": "A workflow that a pull request starts names the SSH key. Remove it there.",
  "keep-not-audited":
    "A comment keeps only what the audit's issue shows. Comment /rollcall audit, and read the issue again.",
  "last-push-approval":
    "A writer can push to a colleague's pull request and approve that push. Require approval of the most recent push.",
  "merge-group": "The merge queue waits for a check that does not run there. Add merge_group to pull-request.yml.",
  "merge-conflict":
    "The branch and main changed the same lines, and not only numbers. Merge main into the branch and resolve it.",
  "no-action":
    "The workflows need rollcall's action. Add the remote origin so that a copy can be pushed there, or name one: --action OWNER/rollcall@COMMIT.",
  "setup-blocked":
    "The repository is not ready for its settings, and nothing was changed. Follow the hint, then run rollcall github setup again.",
  "setup-incomplete":
    "rollcall doctor --repo finds a problem that only you can fix. Fix it, then run rollcall github bootstrap --apply again.",
  "diverged-clone":
    "This clone and origin each have commits, or observed state, that the other lacks. Bring them together as the hint says.",
  "no-node-reached": "No node can be reached, or none accepts CI's SSH key, so that key was not stored on GitHub.",
  "other-branch": "The workflows run on GitHub's default branch. Switch to it, or make the fleet's branch the default.",
  "rollouts-pending":
    "The first scheduled run would continue a rollout without a review. Finish it from your clone before you move to GitHub.",
  "token-scope": "The token, or git's login, lacks the scope repo or workflow. Add it with gh auth refresh --scopes.",
  "state-missing":
    "Nodes already belong to this fleet, but its observed state is not here, so pauses and failures are unknown. Push the observed branches from the clone that has them. If they are lost: rollcall reconcile --state-lost --reason …",
  "workflow-changed":
    "The pull request changes files under .github/ that could have written its own plan, so that plan does not count as reviewed. Merge those files separately.",
  "no-change":
    "GitHub has no merge commit for the pull request's newest commit, mostly because of a conflict. Resolve it.",
  "no-force-push": "Main can be overwritten or deleted. Block both in its rules.",
  "no-repository": "GITHUB_REPOSITORY must name the repository: OWNER/NAME.",
  "no-token": "There is no GITHUB_TOKEN.",
  "not-handed-over":
    "A job of a large wave did not find the files or outputs of the job before it, or its run no longer has the fleet lock. Start the whole workflow again.",
  "not-open": "The pull request was merged or closed, so there is nothing to plan.",
  "not-posted": "GitHub did not take the comment or the commit status. The run's summary has the text.",
  "not-seen":
    "A live plan, a registration, a promotion or an acceptance needs a plan that was there when you commented. Read that plan, then comment again.",
  "not-started":
    "GitHub did not start the workflow. Check that it is enabled, and update it with rollcall workflows --write.",
  "not-tried": "GitHub refused several times, so the rest was not posted. The run's summary has it.",
  "pull-request-required": "Somebody can push to main without review. Require pull requests.",
  "pull-request-target": "Such a workflow runs with secrets for anybody's pull request. Use pull_request.",
  "record-history": "Whoever can push to the observed branch can erase its history. Run rollcall github setup --apply.",
  "record-protected":
    "Everyone with write permission can push to the branches of the observed state. Run rollcall github setup --apply.",
  "free-plan": "A private repository on GitHub's free plan has no rulesets or environments, so they are not checked.",
  "record-signed": "Observed state is not signed, so anyone who can push to it decides what counts as applied.",
  "no-application":
    "A release runs in a clone of the application that has the remote origin. Name the fleet's clone with -C.",
  "release-files": "A release copies regular, committed files into the source of one stack. Check --files and --stack.",
  "release-fleet": "A release needs a valid main branch in the fleet's repository. Run rollcall validate there.",
  "public-repository": "Anyone can read the nodes' addresses and their missing updates. Make the repository private.",
  "release-merge": "A rule or a merge setting keeps releases from CI from merging. Change it, or merge each by hand.",
  "release-record": "The file in .releases/ that names the last build is damaged. Restore it from git.",
  "release-variable":
    "--set replaces one plain value that the role declares once: in vars, or in a stack's env or .env.",
  "required-check": "A pull request can be merged while its plan is blocked. Require the check rollcall.",
  "runner-reach": "GitHub's runners have no IPv6 and no route to private addresses. Use a jump host or a VPN.",
  "secret-everywhere":
    "The age, signing, parcel or push key is a secret of the whole repository. Move it to the environments.",
  "ssh-key": "The environment has no ROLLCALL_SSH_KEY, so no run can reach a node.",
  "ssh-key-everywhere": "The SSH key is a secret of the whole repository. Move it to the environment.",
  "stale-approvals": "Approvals survive new commits. Set the branch rules to dismiss stale approvals.",
  "token-approves": "Workflows can approve pull requests. Switch that off.",
  "token-default": "Tokens of workflows can write unless they say otherwise. Make reading the default.",
  "too-much-to-review": "The plan does not fit into the comment, and nothing is merged unseen. Split the pull request.",
  unclear: "The comment is not a command. /rollcall help shows them all.",
  "up-to-date": "Two pull requests can be merged without a plan of both together. Require branches to be up to date.",
  "workflow-name": "comment.yml finds the other workflow by its name. Name it as rollcall workflows writes it.",
  "workflow-pins": "An action is used by tag, and a tag can be moved. Pin it by commit.",
  "workflow-check":
    "GitHub counts a skipped job as passed. Remove if, needs and continue-on-error from the job rollcall.",
  "workflow-paths":
    "A role references files elsewhere in the repository, and a change of those does not start this workflow.",
  "workflow-unread": "A file in .github/workflows is not YAML, or no workflow.",
  "workflows-unread": "The directory .github/workflows cannot be read.",
  validation: "GitHub rejected a request as invalid. The message has its answer.",
};
