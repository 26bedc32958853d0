# A release whose data goes back starts closed. Until it opens, the node has a request to restore the snapshot from before it,
# so that every way out of a failure is a restore. `releases` lists the snapshots of those that have opened.

# [MOUNT KEY]...: stops the stack, and saves its data. The storage at each MOUNT is dumped, to be loaded into KEY.
begin_release() {
  local cause
  rm -f -- "$own/stopped"
  save_before_release "$@" && store "$own/before-release" "$snapshot" && return 0
  cause=$problem
  clean_up
  resume_writers
  fail "$cause; the release has not begun"
}

save_before_release() {
  local mount key path service commands
  list_storage || return
  [ -s "$work/storage" ] || fail "it has no storage that a backup covers" || return
  # No backup may be empty, but a release must not wait for the first write.
  if ! storage_has_files && [ ! -f "$own/saved-record" ]; then
    save_replaced
    return
  fi
  while [ $# != 0 ]; do
    mount=$1
    read -r service commands <<END
$(declared_dump "$2")
END
    IFS=$tab read -r key _ _ path <<END
$(mount=$mount awk -F "$tab" '$2 == ENVIRON["mount"]' "$work/covered")
END
    [ -n "$service" ] && [ -n "$path" ] || fail "no backup covers $mount, so it cannot be carried over" || return
    printf '%s\t%s\t%s\t%s\t%s\n' "$key" "$mount" "$service" "$commands" "$path"
    shift 2
  done >"$work/carried"
  back_up stop "$work/carried"
}

# IMAGES SOURCE...: requests the snapshot, once the new containers exist. The SOURCEs had no file before that.
close_release() {
  local images="$1" source
  shift
  cp -- "$own/record" "$work/record" && list_storage || return
  list_saved "$work/record" | cut -f 7 >"$work/saved-paths"
  for source; do
    source=$source awk -F "$tab" '$1 == ENVIRON["source"] || $4 == ENVIRON["source"] { print $4; exit }' "$work/covered"
  done | grep -vxFf "$work/saved-paths" >"$work/fresh"
  store "$own/request" "snapshot $(cat -- "$own/before-release")
repository $host
overwrites yes
closed yes
jobs no
$(printf '%s\n' "$images" | sed 's/^/image /')
$(sed 's/^/fresh /' "$work/fresh")" || return
  rm -f -- "$own/before-release" "$own/replaced"
  carry_over
}

is_closed() { grep -qsx 'closed yes' "$own/request"; }

carry_over() {
  local key path
  pair_dumps || return
  while IFS=$tab read -r key _ _ _ _ _ path; do
    grep -qxF -- "$path" "$work/fresh" || fail "$key is not empty, so nothing is loaded into it" || return
    empty_path "$path" || return
  done <"$work/loads"
  load_dumps ''
}

# VERSION: the line names the snapshot, and the version of the stack that has written it.
open_release() {
  local version="$1"
  store "$own/releases" "$(values_of snapshot "$own/request") $version
$(head -n 19 "$own/releases" 2>/dev/null)" || return
  rm -f -- "$own/request" && sync -- "$own" || fail "$state cannot be written" || return
  cancel_release
}

# The stack's own containers are left to the caller.
cancel_release() {
  resume_other_containers
  rm -f -- "$own/stopped" "$own/before-release"
}

# Nobody has seen this data, so its writers get no time to stop. After a boot, the network may not be up yet.
save_failed_release() {
  local tries=0
  timeout 60 docker ps -q --filter "label=com.docker.compose.project=$stack" | xargs -r docker stop -t 0 >/dev/null
  stop_writers || return
  until list_snapshots; do
    tries=$((tries + 1))
    [ "$tries" -lt 6 ] && [ "$(cut -d . -f 1 /proc/uptime)" -lt 300 ] || return 1
    sleep 5
  done
  touch -- "$own/mark"
  number_snapshot && pass_while_still && label_snapshot replaced || return
  store "$own/replaced" "$snapshot" && store "$own/begun" "$(values_of snapshot "$own/request")"
}

# Empties the storage that only the failed release has had. The snapshot of its state must list it too.
empty_fresh_storage() {
  local path
  values_of fresh "$own/request" >"$work/fresh"
  while IFS= read -r path; do
    values_of storage "$own/record" | cut -f 7 | grep -qxF -- "$path" || continue
    empty_path "$path" || return
  done <"$work/fresh"
}

# After a restore, only the releases before its snapshot can still be undone.
forget_later_releases() {
  [ -f "$own/releases" ] || return 0
  store "$own/releases" "$(awk -v restored="$wanted" 'is_earlier; $1 == restored { is_earlier = 1 }' "$own/releases")"
}
