# Exports the variables of a file of settings. RESTIC_REPOSITORY is then the directory that holds all nodes' repositories.
read_settings() {
  local file="$1"
  [ -f "$file" ] || fail "this node has no backup yet; apply the role that declares it" || return
  set -a
  # shellcheck disable=SC1090 # rollcall writes it.
  . "$file"
  set +a
  declared_address=$RESTIC_REPOSITORY
  repositories=${declared_address%/}
  [ -n "${RESTIC_KEY_HINT-}" ] || RESTIC_KEY_HINT=$(cat -- "$home/key-hint" 2>/dev/null)
  export RESTIC_KEY_HINT RESTIC_CACHE_DIR=/var/cache/rollcall-backup
}

open_own_repository() {
  read_settings "$home/env" || return
  select_repository "$(values_of name "$home/settings")"
}

select_repository() {
  host=$1
  locate_repository "$host"
}

# Keeps the repository that the parent process has selected.
inherit_repository() {
  local address="$RESTIC_REPOSITORY"
  read_settings "$home/env" || return
  RESTIC_REPOSITORY=$address
}

# Sets restic_minor, which counts 1.0 as 100.
need_restic() {
  restic_minor=$(restic version 2>/dev/null | awk '{ split($2, part, "."); print part[1] * 100 + part[2] }')
  [ -n "$restic_minor" ] || fail "restic is not installed; declare its package above the backup" || return
  [ "$restic_minor" -ge 14 ] || fail "restic 0.$restic_minor is too old; install 0.14 or later"
}

# NAME...: selects the one repository that exists under these names of a node. Returns 2 if there is none.
find_repository() {
  local name found='' missing=''
  for name; do
    if select_repository "$name" && run_restic 60 cat config --no-lock; then
      found="$found $name"
    else
      [ "$restic_cause" = missing ] || return 1
      missing=${missing:-$problem}
    fi
  done
  case $found in
    '') fail "$missing" || return 2 ;;
    ' '*' '*) fail "there are repositories under several names of the node:$found; move those that belong to another" || return ;;
  esac
  select_repository "${found# }"
}

# FILE SETTINGS NAME...: puts new settings into force. Until that has succeeded, the timer keeps using the old ones.
activate() {
  local file="$1" settings="$2" former='' former_repositories=''
  shift 2
  need_restic || return
  if [ -f "$home/env" ]; then
    former=$(values_of name "$home/settings")
    former_repositories=$(read_settings "$home/env" && printf %s "$repositories")
  fi
  read_settings "$file" || return
  # A rename leaves the repository where it is, also when that rename is reverted.
  if [ "$former_repositories" = "$repositories" ] && [ -n "$former" ]; then set -- "$former"; fi
  find_repository "$@"
  case "$? $restic_cause" in
    '0 '*) need_repository_disk && note_key || return ;;
    '2 '*)
      # A disk that was mounted by hand, or on the server, may be gone.
      [ "$former_repositories" != "$repositories" ] ||
        fail "$problem; if it is lost for good, start a new one on the node with: sh $home/backup restic init" || return
      create_repository "$1" || return
      ;;
    '1 password' | '1 keys') need_repository_disk && add_password && note_key || return ;;
    *) return 1 ;;
  esac
  [ "$former_repositories" = "$repositories" ] || rm -f -- "$state"/data/*/saved "$state"/data/*/numbered "$state"/data/*/drilled "$state"/data/*/damaged
  store "$home/settings" "$settings
name $host
since $(values_of since "$home/settings" | grep . || date +%s)" || return
  cp -- "$file" "$home/env.new" && flush "$home/env.new" && mv -f -- "$home/env.new" "$home/env" || fail_to_write || return

  # A restore takes its own first backup.
  [ "$former_repositories" = "$repositories" ] || [ -n "${is_reopening-}" ] || schedule_first_backup
}

# The delay lets the run install the other roles. If this timer fails or a boot ends it, the audit still names the gap.
schedule_first_backup() {
  touch -- "$home/opened"
  systemctl stop rollcall-backup-first.timer 2>/dev/null
  systemd-run -q --collect --unit rollcall-backup-first --on-active 10min /bin/sh "$home/backup" first 2>/dev/null
  return 0
}

# Starts the scheduled backup, unless all data has had an attempt since the repository was opened. Each writes `uncovered`.
start_first_backup() {
  local name
  for name in $(list_data); do
    select_data "$name" || return
    [ -z "$(find "$own/uncovered" -newer "$home/opened" 2>/dev/null)" ] || continue
    systemctl start --no-block rollcall-backup.service
    return
  done
}

# restic refuses to replace a repository, so one that was only out of reach is safe.
create_repository() {
  may_create_repository || return
  select_repository "$1" && run_restic 120 init
}

# Adds the new password with the one that was in force. The old key stays, so that a rollback works.
add_password() {
  local refusal="$problem" new="$RESTIC_PASSWORD" status
  [ -f "$home/env" ] || fail "$refusal; if it was rotated after the node was lost, restore with the earlier password, then rotate" || return
  printf %s "$new" >"$work/password"
  RESTIC_PASSWORD=$(read_settings "$home/env" && printf %s "$RESTIC_PASSWORD")
  add_key
  status=$?
  rm -f -- "$work/password"
  RESTIC_PASSWORD=$new
  [ "$status" = 0 ] || fail "$refusal"
}

# Sets the hint to the new key, which older versions of restic do not print.
add_key() {
  run_restic 120 list keys --no-lock && mv -f -- "$work/output" "$work/keys" || return
  run_restic 120 key add --new-password-file "$work/password" || return
  run_restic 120 list keys --no-lock || return
  RESTIC_KEY_HINT=$(grep -m 1 -vxFf "$work/keys" "$work/output")
}

# Without a hint, restic tries the keys of earlier passwords in each call, and gives up after 20.
note_key() {
  run_restic 120 key list --no-lock || return
  store "$home/key-hint" "$(sed -n 's/^\*\([0-9a-f]*\) .*/\1/p' "$work/output")"
}

# Writes one line for each snapshot of the selected data to $work/snapshots, the newest first:
# SNAPSHOT DATA ID NUMBER STATE TIME BYTES. An ID starts with its place in the succession of IDs.
list_snapshots() { list_tagged "rollcall,data=$data"; }

# Does the same with one call of restic for all data that is handled in turn, if $listing names a directory for that. Each
# gets its part only once, because it may write to the repository afterwards.
list_snapshots_in_turn() {
  if [ -z "$listing" ] || grep -qsxF -- "$data" "$listing/used"; then
    list_snapshots
    return
  fi

  if ! grep -qsxF -- "$RESTIC_REPOSITORY" "$listing/repository"; then
    list_tagged rollcall || return
    mkdir -p -- "$listing" && cp -- "$work/snapshots" "$work/unreadable" "$listing" &&
      printf '%s\n' "$RESTIC_REPOSITORY" >"$listing/repository" || fail_to_write || return
  fi
  printf '%s\n' "$data" >>"$listing/used" && cp -- "$listing/unreadable" "$work" &&
    data=$data awk '$2 == ENVIRON["data"]' "$listing/snapshots" >"$work/snapshots" || fail_to_write
}

list_tagged() {
  local tags="$1"
  run_restic 300 snapshots --json --no-lock --tag "$tags" || return
  print_skipped_snapshots >"$work/unreadable"
  grep -oE '"tags":\[[^]]*\]|"id":"[0-9a-f]{64}"' "$work/output" | tr -d '"]' | awk '
    /^tags:/ {
      split("", tag)
      count = split(substr($0, 7), all, ",")
      for (i = 1; i <= count; i++) {
        at = index(all[i], "=")
        if (at > 0) tag[substr(all[i], 1, at - 1)] = substr(all[i], at + 1)
        else if (all[i] ~ /^(complete|emptied|replaced|aside|dump|unfinished)$/) tag["state"] = all[i]
      }
    }
    /^id:/ && tag["data"] != "" && tag["id"] != "" && tag["state"] != "" {
      print substr($0, 4), tag["data"], tag["id"], tag["number"] + 0, tag["state"], tag["time"] + 0, tag["bytes"] + 0
    }' | sort_snapshots >"$work/snapshots"
}

# restic skips a snapshot that it cannot read, and still succeeds. Nothing tells to which data that one belongs.
print_skipped_snapshots() { grep -aE '^(Ignoring "|could not load snapshots)' "$work/errors"; }

sort_snapshots() { sort -k3,3nr -k4,4nr -k6,6nr; }

# Prints the place of the latest ID in the listed snapshots, or 0.
latest_place() { awk 'NR == 1 { place = $3 + 0 } END { print place + 0 }' "$work/snapshots"; }

# Gives the data an ID that follows all listed ones. Later snapshots under those no longer count as the newest.
start_id() {
  local place former
  place=$(latest_place)
  former=$(cut -d - -f 1 "$own/id" 2>/dev/null)
  [ "${former:-0}" -le "$place" ] || place=$former
  rm -f -- "$own/saved" "$own/saved-record" "$own/failure" "$own/drilled" "$own/drill-failure" "$own/drill-skipped"
  store "$own/id" "$((place + 1))-$(od -An -N4 -tx1 /dev/urandom | tr -d ' ')" || return
  store "$own/numbered" "$(cat -- "$own/id") 0"
}
