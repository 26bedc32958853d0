#!/usr/bin/env bash
# Stands in for actions/checkout v7 in the current directory, under act and under the tests' own runner. It leaves the same refs,
# settings and credential files. The inputs are variables (see action.yml); REMOTE replaces the repository's HTTP address.
set -euo pipefail

mkdir -p "${CHECKOUT_PATH:-.}"
cd "${CHECKOUT_PATH:-.}"
url=${REMOTE:-$GITHUB_SERVER_URL/${CHECKOUT_REPOSITORY:-$GITHUB_REPOSITORY}}
server=$GITHUB_SERVER_URL
if [[ $url =~ ^https?://[^/]+ ]]; then server=${BASH_REMATCH[0]}; fi
if [[ -n $SSH_KEY ]]; then
  host=${server#*://}
  url=git@${host%:*}:$GITHUB_REPOSITORY.git
fi

git -c init.defaultBranch=master init --quiet
git remote add origin "$url"
git config gc.auto 0

# The token is stored outside the repository, also when git uses a key.
key=$(mktemp "$RUNNER_TEMP/XXXXXXXXXXXX")
credentials=$RUNNER_TEMP/git-credentials-${key##*/}.config
basic=$(printf 'x-access-token:%s' "$TOKEN" | base64 | tr -d '\n')
git config --file "$credentials" "http.$server/.extraheader" "AUTHORIZATION: basic $basic"
includes=("includeIf.gitdir:$(pwd -P)/.git" "includeIf.gitdir:$(pwd -P)/.git/worktrees/*")
for include in "${includes[@]}"; do git config "$include.path" "$credentials"; done

if [[ -n $SSH_KEY ]]; then
  printf '%s\n' "${SSH_KEY%$'\n'}" >"$key"
  if [[ -f ~/.ssh/known_hosts ]]; then cat ~/.ssh/known_hosts >"${key}_known_hosts"; fi
  printf '\n%s\n' "$SSH_KNOWN_HOSTS" >>"${key}_known_hosts"
  # The variable stays unexpanded, so every later git process needs it in its environment.
  stored="\$RUNNER_TEMP/${key##*/}"
  strict="-o StrictHostKeyChecking=yes -o CheckHostIP=no"
  git config core.sshCommand "\"$(command -v ssh)\" -i \"$stored\" $strict -o \"UserKnownHostsFile=${stored}_known_hosts\""
else
  rm "$key"
fi

# Another repository is checked out at its default branch.
if [[ -z $REF && -n ${CHECKOUT_REPOSITORY:-} && $CHECKOUT_REPOSITORY != "$GITHUB_REPOSITORY" ]]; then
  REF=$(git ls-remote --symref origin HEAD | awk '/^ref:/ { print $2 }')
fi

# Without the input, the event's commit counts even if its ref has moved since.
ref=${REF:-$GITHUB_REF}
source=${REF:-${GITHUB_SHA:-$GITHUB_REF}}
branch=
if [[ $ref =~ ^[0-9a-f]{40}$ ]]; then
  target=$ref
  refspec=$ref
else
  case $ref in
    refs/pull/*) target=refs/remotes/${ref#refs/} ;;
    refs/tags/*) target=$ref ;;
    *)
      branch=${ref#refs/heads/}
      target=refs/remotes/origin/$branch
      ;;
  esac
  refspec=+$source:$target
fi

# Newer versions of git would create origin/HEAD, which workflows cannot rely on.
fetch=(git -c remote.origin.followRemoteHEAD=never fetch --quiet --no-tags --no-recurse-submodules)
if [[ $FETCH_DEPTH == 0 ]]; then
  "${fetch[@]}" origin '+refs/heads/*:refs/remotes/origin/*' '+refs/tags/*:refs/tags/*'
  if [[ -z $REF || -z $branch ]]; then "${fetch[@]}" origin "$refspec"; fi
else
  "${fetch[@]}" --depth="$FETCH_DEPTH" origin "$refspec"
fi
if [[ -n $branch ]]; then
  git checkout --quiet --force -B "$branch" "$target"
else
  git checkout --quiet --force --detach "$target"
fi

if [[ $PERSIST_CREDENTIALS == false ]]; then
  rm -f "$credentials" "$key" "${key}_known_hosts"
  for include in "${includes[@]}"; do git config --remove-section "$include"; done
  if [[ -n $SSH_KEY ]]; then git config --unset core.sshCommand; fi
fi
