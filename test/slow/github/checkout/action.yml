name: checkout stand-in
description: Like the real action, it keeps the credentials for later steps, prefers an SSH key, and leaves no origin/HEAD.
inputs:
  ref: { description: A branch. The default is the commit of the event. }
  fetch-depth: { description: Ignored. The whole history is fetched. }
  ssh-key: { description: A deploy key. The test server speaks HTTP and takes its public half as the password. }
  token: { description: Used without a key., default: "${{ github.token }}" }
runs:
  using: composite
  steps:
    - shell: bash
      env:
        REF: ${{ inputs.ref }}
        KEY: ${{ inputs.ssh-key }}
        PASSWORD: ${{ inputs.token }}
      run: |
        git init -qb unborn .
        if [ -n "$KEY" ]; then
          (umask 077 && printf '%s\n' "$KEY" >.git/key)
          PASSWORD=$(ssh-keygen -yf .git/key | cut -d' ' -f1,2)
        fi
        git remote add origin "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
        git config http.extraheader "authorization: basic $(printf 'x:%s' "$PASSWORD" | base64 -w0)"
        git config remote.origin.followRemoteHEAD never
        git fetch -q origin '+refs/heads/*:refs/remotes/origin/*' "$GITHUB_REF"
        if [ -n "$REF" ]; then
          git checkout -qB "$REF" "origin/$REF"
        else
          git checkout -q --detach "$GITHUB_SHA"
        fi
