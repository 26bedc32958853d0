# Points restic at the repository of the node with this name.
locate_repository() {
  local name="$1"
  export RESTIC_REPOSITORY="$repositories/$name"
  case $declared_address in
    b2:*:* | gs:*:* | azure:*:* | swift:*:*) ;;
    b2:* | gs:* | azure:* | swift:*) RESTIC_REPOSITORY=$repositories:/$name ;;
    sftp:*: | rclone:*:) locate_in_home "$name" ;;
    rest:http://* | rest:https://*) add_rest_login ;;
  esac
}

# An empty path means the home directory. A repository that already exists in the server's root stays in use.
locate_in_home() {
  local name="$1"
  case $(probe_address 60 "$RESTIC_REPOSITORY") in
    '' | password | keys) ;;
    missing | permission) RESTIC_REPOSITORY=$repositories$name ;;
    *)
      # This names the cause. If the server has answered only now, the home directory has not been searched.
      run_restic 60 cat config --no-lock && return 0
      [ "$restic_cause" = missing ] || return 1
      RESTIC_REPOSITORY=$repositories$name
      ;;
  esac
}

# restic reads these variables only since 0.16.1. The address is then a secret, and must not become an argument.
add_rest_login() {
  local rest="${RESTIC_REPOSITORY#*://}" user
  [ -n "${RESTIC_REST_PASSWORD-}" ] || return 0
  user=$(percent_encode "${RESTIC_REST_USERNAME-}")
  case ${rest%%/*} in *@*) user=${rest%%@*} rest=${rest#*@} ;; esac
  RESTIC_REPOSITORY=${RESTIC_REPOSITORY%%://*}://$user:$(percent_encode "$RESTIC_REST_PASSWORD")@$rest
}

percent_encode() {
  local text="$1"
  printf %s "$text" | od -An -v -tx1 | tr -d '\n' | tr ' ' %
}

print_ssh_destination() {
  case $repositories in
    sftp://*) printf '%s\n' "ssh:${repositories#sftp:}" | cut -d / -f 1-3 ;;
    sftp:*) printf '%s\n' "$repositories" | cut -d : -f 2 ;;
  esac
}

is_local_repository() {
  case $repositories in /* | local:/*) ;; *) return 1 ;; esac
}

# A disk that is not mounted looks like a new place, and would later hide what was saved there.
need_repository_disk() {
  local path
  is_local_repository || return 0
  path=$(find_missing_disk "$(readlink -m -- "${RESTIC_REPOSITORY#local:}")")
  [ -z "$path" ] || fail "the repository is below $path, which is not mounted; mount it, after moving away any files that it would hide"
}

# Prints the mount point at or above a path that lacks its disk, or nothing.
find_missing_disk() {
  local path="$1"
  while [ -n "$path" ] && ! mountpoint -q -- "$path"; do
    if is_meant_for_mount "$path"; then
      printf '%s\n' "$path"
      return
    fi
    path=${path%/*}
  done
}

is_meant_for_mount() {
  local path="$1"
  awk '$1 !~ /^#/ && $2 ~ /^\// { print $2 }' /etc/fstab 2>/dev/null | sed 's/\\040/ /g' | xargs -r -d '\n' readlink -m -- |
    grep -qxF -- "$path" && return 0
  # Distributions ship mount units that are not in use, such as tmp.mount.
  [ -s "/etc/systemd/system/$(systemd-escape --path --suffix mount -- "$path")" ]
}

# The node's DNS server may be among the writers, so the names of the repository are resolved while they still run. With
# GODEBUG=netdns=2, the last restic has listed those that it used, which for a cloud need not be in the address.
remember_hosts() {
  local name
  rm -f -- "$home/with-hosts"
  for name in $(list_repository_hosts | grep -xE '[A-Za-z0-9_][A-Za-z0-9_.-]*' | grep '[A-Za-z]' | sort -u); do
    timeout 10 getent ahosts "$name" | awk -v name="$name" '$2 == "STREAM" { print $1, name }'
  done >"$home/hosts"
  [ -s "$home/hosts" ] || return 0

  cat /etc/hosts >>"$home/hosts"
  unshare --mount mount --bind -- "$home/hosts" /etc/hosts 2>/dev/null || return 0
  flush "$home/hosts"
  store "$home/with-hosts" "mount --bind -- $home/hosts /etc/hosts && exec \"\$@\""
}

list_repository_hosts() {
  sed -n 's/.*go package net: hostLookupOrder(\([^)]*\)).*/\1/p' "$work/errors"
  case $repositories in sftp:*) ssh -G -- "$(print_ssh_destination)" 2>/dev/null </dev/null | sed -n 's/^hostname //p' ;; esac
}

# Prints the command that gives restic the remembered addresses, if it needs them. Writers may stay stopped for days, so DNS is
# then asked first.
print_hosts_frame() {
  local name
  [ -f "$home/with-hosts" ] || return 0
  if [ ! -f "$work/frozen" ]; then
    grep -qs . "$state"/data/*/stopped "$state"/data/*/request || return 0
    read -r _ name <"$home/hosts"
    if timeout 2 getent ahosts "$name" >/dev/null; then return 0; fi
  fi
  echo "unshare --mount /bin/sh $home/with-hosts"
}
