# Exports the variables of a file of settings. RESTIC_REPOSITORY is then the directory that holds all nodes' repositories.
read_settings() {
  local file="$1"
  [ -f "$file" ] || fail "this node has no backup yet; apply the role that declares it" || return
  set -a
  # shellcheck disable=SC1090 # rollcall writes it.
  . "$file"
  set +a
  repositories=${RESTIC_REPOSITORY%/}
  export RESTIC_CACHE_DIR=/var/cache/rollcall-backup
}

open_own_repository() {
  read_settings "$home/env" || return
  select_repository "$(values_of name "$home/settings")"
}

select_repository() {
  host=$1
  export RESTIC_REPOSITORY="$repositories/$host"
}

# Sets restic_minor, which counts 1.0 as 100.
need_restic() {
  restic_minor=$(restic version 2>/dev/null | awk '{ split($2, part, "."); print part[1] * 100 + part[2] }')
  [ -n "$restic_minor" ] || fail "restic is not installed; declare its package above the backup" || return
  [ "$restic_minor" -ge 14 ] || fail "restic 0.$restic_minor is too old; install 0.14 or later"
}

# SECONDS ARGUMENT...: leaves restic's output in $work/output. Its other messages name users' files, and stay on the node.
run_restic() {
  local seconds="$1" status cause tries=0 watch=''
  shift
  [ "$seconds" != 0 ] || watch=run_watched
  while :; do
    # shellcheck disable=SC2086 # The frame is a command with its arguments.
    $watch timeout -k 5 "$seconds" ${restic_frame-} restic "$@" >"$work/output" 2>"$work/errors" <"${restic_input:-/dev/null}" 8>&-
    status=$?
    [ "$status" != 0 ] || return 0
    # A stream cannot be read twice.
    [ "$tries" -lt 30 ] && [ -z "${restic_input-}" ] && grep -q 'already locked' "$work/errors" || break
    # This removes only the locks of processes that have ended, such as a pass that was killed. Others get five minutes.
    [ "$tries" = 0 ] || sleep 10
    timeout 120 restic unlock >/dev/null 2>&1 </dev/null 8>&-
    tries=$((tries + 1))
  done
  cat -- "$work/errors" >"$home/errors"
  cause=$(grep -E -m 1 -o 'wrong password or no key found|no space left on device|Is there a repository|repository does not exist|already locked' "$work/errors")
  case "$status $cause" in
    *'wrong password'*) problem="the password does not open the repository of ${RESTIC_REPOSITORY##*/}" ;;
    *'already locked'*) problem="another restic keeps the repository locked" ;;
    *'no space'*) problem="a disk is full, on the node or under the repository" ;;
    *'Is there'* | *'not exist'*) problem="the repository of ${RESTIC_REPOSITORY##*/} is missing or cannot be reached" ;;
    '137 '*) problem="restic was killed, or has stood still for minutes; check the disks and the repository" ;;
    '124 '*) problem="the repository did not answer within $seconds seconds" ;;
    '3 '*) problem="restic could not read every file" ;;
    *) problem="restic $1 failed with status $status" ;;
  esac
  problem="$problem; $home/errors on the node has restic's messages"
  return "$status"
}

# NAME...: selects the one repository that exists under these names of a node. Returns 2 if there is none.
find_repository() {
  local name found='' missing=''
  for name; do
    export RESTIC_REPOSITORY="$repositories/$name"
    if run_restic 60 cat config --no-lock; then
      found="$found $name"
    else
      case $problem in *'is missing'*) missing=${missing:-$problem} ;; *) return 1 ;; esac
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
  case "$? $problem" in
    '0 '*) ;;
    '2 '*)
      # A disk that is not mounted looks like a new place.
      [ "$former_repositories" != "$repositories" ] ||
        fail "$problem; if it is lost for good, start a new one on the node with: sh $home/backup restic init" || return
      create_repository "$1" || return
      ;;
    *'password does not open'*) add_password || return ;;
    *) return 1 ;;
  esac
  [ "$former_repositories" = "$repositories" ] || rm -f -- "$state"/data/*/saved "$state"/data/*/drilled "$state"/data/*/damaged
  store "$home/settings" "$settings
name $host
since $(values_of since "$home/settings" | grep . || date +%s)" || return
  cp -- "$file" "$home/env.new" && sync -- "$home/env.new" && mv -f -- "$home/env.new" "$home/env" && return 0
  fail "$state cannot be written; is its disk full?"
}

# restic refuses to replace a repository, so one that was only out of reach is safe.
create_repository() {
  select_repository "$1"
  run_restic 120 init
}

# Adds the new password with the one that was in force. The old key stays, so that a rollback works.
add_password() {
  local refusal="$problem" new="$RESTIC_PASSWORD" status
  [ -f "$home/env" ] || return 1
  printf %s "$new" >"$work/password"
  RESTIC_PASSWORD=$(read_settings "$home/env" && printf %s "$RESTIC_PASSWORD")
  run_restic 120 key add --new-password-file "$work/password"
  status=$?
  rm -f -- "$work/password"
  RESTIC_PASSWORD=$new
  [ "$status" = 0 ] || fail "$refusal" || return
  find_repository "${RESTIC_REPOSITORY##*/}"
}

# Writes one line for each snapshot of the selected data to $work/snapshots, the newest first:
# SNAPSHOT DATA ID NUMBER STATE TIME BYTES. An ID starts with its place in the succession of IDs.
list_snapshots() {
  run_restic 300 snapshots --json --no-lock --tag "rollcall,data=$data" || return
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
    }' | sort -k3,3nr -k4,4nr -k6,6nr >"$work/snapshots"
}

# Prints the place of the latest ID in the listed snapshots, or 0.
latest_place() { awk 'NR == 1 { place = $3 + 0 } END { print place + 0 }' "$work/snapshots"; }

# Gives the data an ID that follows all listed ones. Later snapshots under those no longer count as the newest.
start_id() {
  local place former
  place=$(latest_place)
  former=$(cut -d - -f 1 "$own/id" 2>/dev/null)
  [ "${former:-0}" -le "$place" ] || place=$former
  rm -f -- "$own/saved" "$own/saved-record" "$own/failure" "$own/drilled" "$own/drill-failure" "$own/drill-skipped"
  store "$own/id" "$((place + 1))-$(od -An -N4 -tx1 /dev/urandom | tr -d ' ')"
}
