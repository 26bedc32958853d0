name: rollcall
description: Runs one rollcall command on a fleet repository that is already checked out.
inputs:
  command:
    description: 'The command of "rollcall ci": pull-request, rehearse, reconcile, audit or comment. Or release.'
    required: true
  directory:
    description: Folder of the fleet repository in the workspace.
    default: .
  arguments:
    description: More arguments, one per line.
  token:
    description: Token for GitHub's API, by default the job's own.
    default: ${{ github.token }}
  ssh-key:
    description: The private key for the nodes. Only for jobs that run merged code.
  ssh-signer:
    description: Instead of ssh-key, the address of who signs a key for this run. The job needs the permission id-token write.
  signing-key:
    description: The private key that signs the record, for a fleet that signs it.
  parcel-key:
    description: The private key with which /rollcall register signs parcels.
  accept_escalation:
    description: Of reconcile, why it may do more than what was reviewed.
  take_over_lock:
    description: Of reconcile, why it may take the fleet's lock from who has it.
  main_rewritten:
    description: Of reconcile, why main no longer descends from what was last reconciled.
  instead:
    description: 'Of reconcile, not the merge run but this command: apply UNIT|NODE…, or check UNIT|NODE….'
  answer_to:
    description: Of reconcile with "instead", the issue, the comment and its author that asked.
  role:
    description: Of release, the role.
  set:
    description: Of release, NAME=VALUE, one per line.
  files:
    description: Of release, the directory to copy.
  stack:
    description: Of release, the stack.
  merge:
    description: Of release, whether to merge and wait.
  timeout:
    description: Of release, how long to wait.
  dry-run:
    description: Of release, whether to change nothing.
outputs:
  exit-code:
    description: Exit code of the command.
  folder:
    description: Folder with the full documents, for an artifact.
  live:
    description: For comment, "true" when someone with write permission requested a live plan.
  state:
    description: For release, its result.
runs:
  using: node24
  main: main.mjs
