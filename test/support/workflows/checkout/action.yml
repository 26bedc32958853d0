name: checkout stand-in
description: Runs checkout.sh, which leaves what the real action leaves.
inputs:
  ref: { description: A branch or a commit. The default is the ref of the event. }
  repository: { description: OWNER/NAME., default: "${{ github.repository }}" }
  path: { description: A directory in the workspace., default: . }
  fetch-depth: { description: 0 fetches every branch and tag., default: "1" }
  persist-credentials: { description: Keeps the token and the key for later steps., default: "true" }
  ssh-key: { description: A deploy key. }
  ssh-known-hosts: { description: Host keys besides those in ~/.ssh/known_hosts. }
  token: { description: Stored also when there is a key., default: "${{ github.token }}" }
runs:
  using: composite
  steps:
    - shell: bash
      env:
        REF: ${{ inputs.ref }}
        CHECKOUT_REPOSITORY: ${{ inputs.repository }}
        CHECKOUT_PATH: ${{ inputs.path }}
        FETCH_DEPTH: ${{ inputs.fetch-depth }}
        PERSIST_CREDENTIALS: ${{ inputs.persist-credentials }}
        SSH_KEY: ${{ inputs.ssh-key }}
        SSH_KNOWN_HOSTS: ${{ inputs.ssh-known-hosts }}
        TOKEN: ${{ inputs.token }}
      run: bash "$GITHUB_ACTION_PATH/checkout.sh"
