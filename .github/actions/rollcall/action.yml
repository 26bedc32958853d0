name: rollcall
description: Deprecated. Builds rollcall from this commit and runs one command on a fleet repository that is already checked out.
# Workflows of the first release use this path: OWNER/rollcall/.github/actions/rollcall@<commit of main>.
inputs:
  command:
    description: 'The verb of "rollcall ci": pull-request, reconcile, audit or comment.'
    required: true
  directory:
    description: The fleet repository's checkout, below the workspace.
    default: .
  arguments:
    description: Further arguments, one a line.
    default: ''
  token:
    description: What the verb may do on GitHub; by default the job's own token.
    default: ${{ github.token }}
  ssh-key:
    description: The private key for the nodes. Only for jobs that run merged code.
    default: ''
outputs:
  exit-code:
    description: The verb's exit status; 3 and 4 of an audit are told apart from 1 here.
    value: ${{ steps.run.outputs.exit-code }}
  folder:
    description: Where the full documents are, for an artifact.
    value: ${{ steps.run.outputs.folder }}
  live:
    description: Of comment, "true" when somebody with write permission asked for a live plan.
    value: ${{ steps.run.outputs.live }}
runs:
  using: composite
  steps:
    - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
      with:
        node-version: 26
        package-manager-cache: false
    - name: Build rollcall
      shell: bash
      # One folder up from .github/actions/rollcall three times: the controller's own checkout, never the fleet's.
      run: bash "$GITHUB_ACTION_PATH/install.sh"
    - name: Run rollcall
      id: run
      shell: bash
      env:
        # Untrusted text reaches the script through the environment alone, never through its text.
        ROLLCALL_CI_COMMAND: ${{ inputs.command }}
        ROLLCALL_CI_DIRECTORY: ${{ inputs.directory }}
        ROLLCALL_CI_ARGUMENTS: ${{ inputs.arguments }}
        GITHUB_TOKEN: ${{ inputs.token }}
        ROLLCALL_SSH_KEY: ${{ inputs.ssh-key }}
      run: bash "$GITHUB_ACTION_PATH/run.sh"
