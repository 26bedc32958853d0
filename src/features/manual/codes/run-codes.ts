/** Explanations of the codes for a command or run that was refused, stopped or could not record its results. */
export const RUN_CODE_EXPLANATIONS: Readonly<Record<string, string>> = {
  "diff-of-apply": "--diff works with --dry-run only: what is applied is shown by rollcall check --diff.",
  "no-answer": "An operator's command came while no node answered. Try again when they do.",
  "wrong-node-state": "The signal does not apply to this node, for example a retry of one that has not failed.",
  "data-stays": "A stack or data directory leaves a node's roles, and its data stays on that node.",
  breaking: "An upgrade migrates data so that the earlier version cannot read it. Its rollout stops for approval.",
  superseded: "A newer version of the unit took the rollout's place.",
  frozen: "An operator froze the fleet. To continue: rollcall unfreeze, or freeze again with --except UNIT.",
  "not-restartable": "The action, such as a restart or backup, cannot run on this node; the message says why.",
  "unfinished-change":
    "A node has part of a change, which a restart or reboot would put into effect. Finish or revert that change first.",
  "comment-not-allowed":
    "restart, reboot and the rollback of roles work as comments only if github.allow_comments in roster/fleet.yaml lists them. Going back several releases needs rollback-to.",
  "ambiguous-stage": "The stages run different releases of the role. Run one of the printed commands with --to.",
  "ambiguous-rollback":
    "The last release failed, a later or unmerged change runs, or a version names several releases. Choose a release with --to.",
  "unknown-release":
    "--to must name one of the last ten releases that the stage has verified. rollcall history role:NAME lists them.",
  "not-merged":
    "start releases what main has. Merge the pull request first, and comment start only if the role is still held.",
  "nothing-to-restore":
    "No role waits for data on that node. To replace existing data, name its role and a --snapshot.",
  "no-backup": "The node has no backup resource, or its repository has no backup of that data. Nothing was restored.",
  "unreadable-snapshot":
    "restic cannot read a snapshot's file, which may be the backup that is needed. Find it with restic check, and replace it with a good copy. Nothing was restored.",
  "data-exists":
    "The node has data, which a restore would replace. Name the snapshot with --snapshot; the present data is saved first.",
  "unknown-snapshot":
    "The repository has no such snapshot, or no backup up to that time. rollcall backup UNIT --list shows them.",
  "later-snapshot":
    "The newest backup may be outdated: a later snapshot found some storage empty, or the node has handed the data over. Name a snapshot, or the node that has the data.",
  "other-images":
    "Other images, jobs or commands wrote the data. Return to their release with --to, or accept that with --keep-images.",
  "unknown-source": "--from must name another node that has held the data.",
  "other-stage": "Data moves only between the nodes of one stage.",
  "restore-held":
    "The role cannot start on the node, as during a freeze if it is new there. Resolve the cause in the message, and repeat the restore.",
  "source-in-use": "Main still gives the role to the node that --from names. Take it off, and merge that.",
  "source-unreachable":
    "The node that --from names can take no last backup. Name the snapshot, and lose what was written after it.",
  "nothing-to-roll-back":
    "No node has an earlier version to return to, or the release changed only what a rollback leaves. Merge a correction, or reconcile to undo an unmerged change.",
  "not-restorable":
    "The earlier version needs a secret that main has removed, or a file that another role has now. Merge a correction.",
  "irreversible-release":
    "The release may have changed data. If the earlier version can work with that, add --allow-irreversible. Under rollback_data, --with-data restores the earlier data instead, which discards later writes.",
  "unreadable-version":
    "A commit that nodes were verified with is not in main's history, or cannot be rendered with today's nodes. Fetch the whole history, or merge a correction.",
  "request-expired":
    "The comment that asked for a restart or reboot is too old, or its request has ended. Write a new one.",
  "no-container-engine": "A rehearsal needs Podman or Docker. Install one, or start the one that is installed.",
  "container-engine-failed": "Podman or Docker could not provide the machines of a rehearsal; the message says why.",
  "rehearsal-untrusted":
    "A malicious change could escape its container here. Use rootless Podman or a GitHub-hosted job without keys, or pass --trust.",
  "rehearsal-running": "Another rehearsal is using the kept machines of this fleet. Wait until it has ended.",
  "nothing-to-rehearse": "The fleet has no Linux node for which there is a container image.",
  "invalid-base": "The commit that a rehearsal starts from does not pass validation. Name another with --base.",
  "machine-not-kept": "No rehearsal has left a machine for this node. Run rollcall rehearse --keep --node NAME.",
  "dummy-secret-failed": "A rehearsal needs openssl for dummy certificates and password hashes.",
  key: "The controller's key cannot be used; the message says why.",
  "keep-nothing": "The node has no such difference. rollcall check NODE lists the items that differ.",
  "keep-secret":
    "The file may hold a secret, so it must not enter the repository. Make the change by hand, with a secret reference.",
  "keep-unsupported": "keep cannot turn this difference into an edit of the role. Make the change by hand.",
  "keep-untrusted":
    "The change could grant access, or someone other than root could have made it. Write it by hand if you want it.",
  "keep-waiting": "A change of this item has not reached all its nodes. Finish or revert it first.",
  "no-terminal": "An agent's terminal can be opened only from a terminal.",
  "not-a-state": "A parcel is an event, and cannot be reverted. Withdraw it, or undo it with another one.",
  "no-rollback": "The parcel has no rollback step that a run can execute. Undo it by hand, or with a new parcel.",
  "not-asked": "Main no longer declares the unit, so no run would roll it back. Register what should run instead.",
  "not-answering": "The machine did not answer, so nothing was removed there. Try again when it does.",
  "not-attached": "The agent's terminal could not be opened. rollcall agent doctor NODE says how the agent is.",
  "note-missing": "A claim needs --note: what was done, and how it was seen.",
  "registration-targets": "The parcel was registered for other nodes than it names now. Register it again.",
  "unit-not-merged": "Main does not declare the unit yet, so there is nothing to claim.",
  "unknown-base": "The commit to compare with is not in this clone. Fetch it.",
  "unknown-fact": "Facts are package:NAME, service:NAME and file:PATH.",
  "unknown-fault": "plan --simulate takes faults such as: web-02 fails, desk-01 unreachable.",
  "unknown-revert": "It is neither a commit in this clone nor a unit.",
  "unknown-rollout": "A rollout is named UNIT@DIGEST, with the first digits of the digest.",
  "unknown-service": "`logs` and `restart` take only the services that the role declares, and this is none of them.",
  "unknown-shell": "There are completions for bash, zsh and fish.",
  "stale-generation":
    "The files changed, and the generation was not incremented above the last one. Run rollcall generation bump, commit and merge.",
  "already-a-fleet":
    "This directory has a fleet already. A copy becomes a fleet of its own with rollcall fleet identity --new.",
  "behind-main": "main has changes of the fleet that this clone lacks. Run git pull, or merge main into your branch.",
  "branch-checked-out":
    "The observed state's branch is checked out in a working tree, so it cannot be written. Switch that tree to another branch.",
  "canary-not-a-target": "canary: names a node that does not get this unit. Name one that does.",
  "changed-meanwhile": "The files changed while the command ran. Run it again.",
  "copied-fleet":
    "This repository is a copy of another fleet, whose machines it would take over. For a fleet of its own: rollcall fleet identity --new.",
  "dirty-tree": "There are uncommitted changes. rollcall applies only what is merged: commit and merge, or stash them.",
  event: "A ci command was called by a workflow event that it does not answer. See rollcall manual github.",
  "git-failed": "git could not do what was needed; its message says why. Try git status in the repository.",
  "git-missing": "git is not installed on this machine.",
  "git-too-old": "rollcall needs git 2.36 or newer.",
  "internal-error":
    "A fault of rollcall or of this machine. Run again with ROLLCALL_DEBUG=1 and report what it prints.",
  invalid: "The main branch has errors, so no node is changed. rollcall validate lists them.",
  "file-refused":
    "You may not read or write a file that rollcall needs, or its disk is full or read-only. The message names the file.",
  "file-unwritable":
    "The file you named cannot be written. Name one in a directory that exists and that you may write to.",
  "known-hosts-unreadable": "roster/known_hosts cannot be read as OpenSSH's format. Fix the file.",
  "lock-clock":
    "The fleet lock ends further ahead than any run may hold it: some clock is wrong. Correct it, then try again.",
  "lock-damaged":
    "The fleet lock was written by a newer rollcall, or by hand. Use the newest one everywhere, or take it over with a reason.",
  "until-invalid":
    "The end of a freeze must be in the future: a duration such as 3d, a date, or a time with Z or an offset. Nothing was changed.",
  "notify-failed":
    "The webhook of notify: in roster/fleet.yaml did not take an event. Nothing else was touched by that; check its address and the secret that holds it.",
  "lock-lost": "Another run took over the fleet lock. What was done is recorded; wait for that run.",
  "keys-declared": "A role declares who may log in as the controller's account. Add the new key to that role instead.",
  locked: "Another run holds the fleet lock. Wait for it; if it is dead: --take-over-lock --reason …",
  "main-invalid": "What main declares is not valid, and was fixed here. Bring that to main with the printed command.",
  "main-moved": "main changed while the run began. Run it again.",
  "no-commit": "No commit is checked out here. In a workflow, check out the repository first.",
  "no-forge": "There is no token for GitHub, so nothing was posted. The run itself is not affected.",
  "no-history": "The directory has no git history. rollcall needs commits to know what is merged.",
  "no-main-branch": "There is no main branch here. Commit to main, or fetch the remote.",
  "no-rollout": "The unit was never rolled out. rollcall reconcile starts it.",
  "shared-units": "A promotion would release a part of another pull request. Choose --all or --partial.",
  "not-current": "main asks for another version than the rollout that you named. Name the unit without @digest.",
  "not-descending":
    "main was rewritten, or this clone lacks history. Fetch it whole (git fetch --unshallow); if it was meant: rollcall reconcile --main-rewritten --reason …",
  "nothing-selected": "No node fits all that you asked for. rollcall node list shows classes and names.",
  "nothing-to-revert": "The commit changed nothing that rollcall applies, or is not in this clone.",
  "openssh-missing": "Signatures, certificates and transport: openssh need OpenSSH's programs. Install its client.",
  "ssh-key-refused":
    "Several nodes refuse the SSH key of the run, and none accepts it. Nothing was recorded. Set ROLLCALL_SSH_KEY_FILE, in a workflow the secret ROLLCALL_SSH_KEY, to the key that they accept.",
  "ssh-key-unusable":
    "The run has no SSH key that it can use. Nothing was recorded. Set ROLLCALL_SSH_KEY_FILE, in a workflow the secret ROLLCALL_SSH_KEY.",
  "ssh-config": "ROLLCALL_SSH_CONFIG names a file that is not there, or is in a clone. Keep it on the controller only.",
  "parcel-deleted": "A registered parcel cannot be deleted, only withdrawn: rollcall parcel withdraw ID --reason …",
  "parcel-exists": "There is a parcel of this name, and a parcel happens once. Choose another name.",
  "parcel-immutable":
    "A merged parcel never changes: nodes have run this very text. Make a new one: rollcall parcel new ID.",
  "parcel-withdrawn": "The parcel is withdrawn: no run applies it.",
  "payload-changed":
    "A shipped file changed after the parcel was registered. Before the merge register it again; afterwards the printed command restores it.",
  "push-declined":
    "A rule of the remote rejected the observed state. Exempt the observed branches; see rollcall manual github-security.",
  "push-protected":
    "The observed state's branches are protected against this account. Use the comment that the error prints. Administrators can push after `rollcall github setup --admin-push --apply`.",
  "push-refused": "The remote refused the push; its message says why.",
  "race-lost":
    "Other runs wrote to the observed state again and again. Try again, and look for runs that should not be there.",
  "reason-missing": "The command bypasses a check, so it needs --reason.",
  "record-damaged":
    "A file of the observed state cannot be read, and runs would decide wrongly without it. Restore it as the message says.",
  "record-key":
    "This fleet signs its observed state, and the run has no authorized key. Set ROLLCALL_SIGNING_KEY_FILE to a key that roster/allowed_signers on main lists for git.",
  "record-left-behind":
    "The observed state is in this clone, and the remote did not take it. Push it with the printed command.",
  "ignored-by-git": "git would ignore a file that the command writes. Add the printed exception to .gitignore.",
  "workflow-newer": "A newer rollcall wrote the workflow files. Update this one, or delete them to downgrade.",
  "migration-blocked":
    "The migration would repeat a failed step, change what a node gets, or overwrite an edit. Follow the hint.",
  "migration-needed":
    "This fleet's files or state are too old for this command. Convert them with rollcall migrate, and merge its changes.",
  "record-newer": "A newer rollcall wrote the observed state. Update this one.",
  "record-not-kept":
    "rollcall observed compact has ended the history that --at reads, or this clone was cut. rollcall history still tells what happened.",
  "remote-missing": "The remote repository was not found. Check its address and your access.",
  "remote-unauthorized":
    "The remote rejected the credentials. In a workflow the job needs permissions: contents: write, or a deploy key with write access in ROLLCALL_PUSH_KEY.",
  "remote-unreachable": "The remote does not answer. Try again when it does; rollcall check works without it.",
  "revert-ambiguous":
    "The history allows more than one reading of what to restore. Revert the named commits: rollcall revert COMMIT.",
  "revert-conflict": "Later changes touch the same lines. Revert by hand, then rollcall generation bump.",
  "shallow-clone": "The clone lacks history that is needed. git fetch --unshallow; in a workflow: fetch-depth: 0.",
  "still-declared": "The machine is still in the roster, so the next run would come back to it. Remove it there first.",
  "still-needed":
    "Something on the machine still needs rollcall's files: agents, or a change that is being rolled back.",
  signature: "The parcel is not signed by a key of roster/allowed_signers on main. Register it again with such a key.",
  "signer-not-merged": "Your key is not on main yet, and nobody approves their own. Merge allowed_signers first.",
  unmerged: "This is not on main. Merge it, or say why it cannot wait: --allow-unmerged --reason …",
  unrecorded: "A node was changed, and the observed state could not be written. The next run reads the node again.",
  "unknown-page": "The manual has no such page, section or words. For its index, run rollcall manual.",
  unregistered: "The parcel is a draft. rollcall parcel register ID checks, freezes and signs it.",
  "unusable-path":
    "OpenSSH's configuration cannot hold a path with a control character or with a $ before a brace. Move the file.",
  usage: "The command line was not understood. rollcall COMMAND --help shows it.",
  wave: "It is not this node's turn: an earlier wave has not succeeded. Apply the node that the hint names.",
  "wrong-state": "The rollout cannot take this command now. rollcall rollout status UNIT lists those that it can.",
};
