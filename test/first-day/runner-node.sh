#!/usr/bin/env bash
# runner-node.sh start|save: makes a job's runner the fleet's node. Each job gets a fresh machine, so a branch carries the
# node's files from one job to the next. The workflow sets NODE_BRANCH, NODE_LISTEN and AS_ROOT.
# shellcheck disable=SC2016 # The quoted scripts are for root's shell.
set -euo pipefail
: "${GITHUB_ACTIONS:?this replaces the identity of the machine, so it runs only in a job}"
: "${NODE_BRANCH:?}" "${NODE_LISTEN:?}" "${AS_ROOT:?}"

start() {
  tar -C "${0%/*}" -cf - host_key login_key.pub machine-id | "$AS_ROOT" sh -ec '
    own=/etc/first-day-node
    mkdir -p "$own" /run/sshd
    tar -C "$own" --no-same-owner -xf -
    chmod 600 "$own/host_key"
    cat "$own/machine-id" >/etc/machine-id
    [ -x /usr/sbin/sshd ] || { apt-get -q update && apt-get -qy install openssh-server; }
    /usr/sbin/sshd -f /dev/null -h "$own/host_key" -o "ListenAddress=$1" -o PidFile=none -o UsePAM=yes -o StrictModes=no \
      -o AuthenticationMethods=publickey -o "AuthorizedKeysFile=$own/login_key.pub"' sh "$NODE_LISTEN"

  if git rev-parse -q --verify "origin/$NODE_BRANCH" >/dev/null; then
    git cat-file blob "origin/$NODE_BRANCH:files.tar" | "$AS_ROOT" tar -C / -xpf -
  fi
}

# The file `edition` lets the owner's machine see what the node has, without asking rollcall.
save() {
  local files edition tree commit
  files=$("$AS_ROOT" tar -C / --ignore-failed-read -cf - var/lib/rollcall etc/rollcall-managed etc/edition | git hash-object -w --stdin)
  edition=$("$AS_ROOT" sh -c 'cat /etc/edition || true' | git hash-object -w --stdin)
  tree=$(printf '100644 blob %s\t%s\n' "$edition" edition "$files" files.tar | git mktree)
  commit=$(git -c user.name=node -c user.email=node@example.org commit-tree -m "Save the node's files" "$tree")
  git push --quiet --force origin "$commit:refs/heads/$NODE_BRANCH"
}

case $1 in
  start) start ;;
  save) save ;;
esac
