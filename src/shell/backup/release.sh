# A release whose data goes back starts closed. Until it opens, the node has a request to restore the snapshot from before it,
# so that every way out of a failure is a restore. `releases` lists the snapshots of those that have opened, and `outdated`
# the storage from which they have carried the data away.

# SOURCES [MOUNT KEY]...: stops the stack, and saves its data. SOURCES lists the storage of the new version, which may be more.
# The storage at each MOUNT is dumped, to be loaded into KEY. A disk that fills up must still let the old version start.
begin_release() {
  local cause
  [ ! -f "$own/damaged" ] || fail "a drill has found its backup damaged; the release has not begun" || return
  need_confinement || fail "$problem; the release has not begun" || return

  rm -f -- "$own/stopped" "$own/swapped"
  fallocate -l 64M -- "$home/reserve" || head -c 64M /dev/zero >"$home/reserve" || fail "the disk of $state is nearly full"
  [ -z "$problem" ] && save_before_release "$@" && store "$own/before-release" "$snapshot
$(cat -- "$work/added")" && return 0
  cause=$problem
  clean_up
  resume_writers
  fail "$cause; the release has not begun"
}

# Prints `extra KEY PATH` for the storage that no container has yet, or `fresh KEY` if it does not exist.
list_added_storage() {
  local sources="$1" source path
  printf '%s\n' "$sources" >"$work/sources"
  timeout 60 docker volume ls -q >"$work/volumes" || fail "Docker does not answer" || return
  while IFS= read -r source; do
    [ -n "$source" ] && ! cut -f 1,4 "$work/covered" | tr '\t' '\n' | grep -qxF -- "$source" || continue
    case $source in /*) path=$source ;; *) path='' ;; esac
    if grep -qxF -- "$source" "$work/volumes"; then
      path=$(echo "$source" | locate_volumes | cut -f 2) && [ -e "$path" ] || fail "the files of $source cannot be found" || return
    fi
    if [ -e "$path" ]; then printf 'extra %s\t%s\n' "$source" "$path"; else printf 'fresh %s\n' "$source"; fi
  done <"$work/sources"
}

save_before_release() {
  local sources="$1" mount key path service commands is_before_release=yes
  shift
  list_storage && list_added_storage "$sources" >"$work/adding" || return
  # A snapshot has the outer path only, which the earlier version could not restore.
  values_of extra "$work/adding" | cut -f 2 | tr '\n' '\0' | xargs -0 -r readlink -m -- >"$work/extra"
  while IFS=$tab read -r key _ _ path; do
    ! is_within_any "${path%/*}" "$work/extra" || fail "a new mount contains $key; add that mount in a change of its own" || return
  done <"$work/storage"
  mv -f -- "$work/adding" "$work/added" && list_storage || return
  [ -s "$work/storage" ] || fail "it has no storage that a backup covers" || return
  # A database's backup may not be empty, but a release must not wait for the first write.
  if ! has_telling_files && ! had_files; then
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
    find_dumped_path "$key" "${mount%%:*}" || return
    path=$(cat -- "$work/dumped-path")
    printf '%s\t%s\t%s\t%s\t%s\n' "$key" "$mount" "$service" "$commands" "$path"
    shift 2
  done >"$work/carried"
  back_up stop "$work/carried" && store_file_list && store "$own/lists/$snapshot.newest" "$(head -n 1 "$work/snapshots")"
}

# IMAGES: requests the snapshot, once the new containers exist.
close_release() {
  local images="$1" source
  cp -- "$own/record" "$work/record" && list_storage || return
  values_of fresh "$own/before-release" | while IFS= read -r source; do
    source=$source awk -F "$tab" '$1 == ENVIRON["source"] || $4 == ENVIRON["source"] { print $4; exit }' "$work/covered"
  done >"$work/fresh"
  store "$own/request" "snapshot $(head -n 1 "$own/before-release")
repository $host
overwrites yes
closed yes
jobs no
$(printf '%s\n' "$images" | sed 's/^/image /')
$(grep '^extra ' "$own/before-release")
$(sed 's/^/fresh /' "$work/fresh")" || return
  rm -f -- "$own/before-release" "$own/replaced"
  carry_over
}

is_closed() { grep -qsx 'closed yes' "$own/request"; }

is_rollback() { grep -qsxE '(closed|rollback) yes' "$own/request"; }

undoes_release() { grep -qsx 'jobs no' "$own/request"; }

carry_over() {
  local key path
  pair_dumps || return
  [ -s "$work/loads" ] || return 0
  while IFS=$tab read -r key _ _ _ _ _ path; do
    grep -qxF -- "$path" "$work/fresh" || values_of storage "$work/record" | cut -f 4,7 | grep -qxF -- "0$tab$path" ||
      fail "$key is not empty, so nothing is loaded into it" || return
  done <"$work/loads"

  # Docker fills a new volume with the image's files.
  cut -f 7 "$work/loads" >"$work/vacated" || fail_to_write || return
  vacate_storage && pair_dumps && load_dumps ''
}

# What a release has dumped, it has left untouched, so going back loads it only if it is gone.
spare_carried_storage() {
  local line
  while IFS= read -r line; do
    has_files "${line##*"$tab"}" || printf '%s\n' "$line"
  done <"$work/loads" >"$work/kept"
  mv -f -- "$work/kept" "$work/loads"
}

# GENERATION: the line names the snapshot, and the generation of the fleet that has brought the release.
open_release() {
  local generation="$1"
  store "$own/outdated" "$({ values_of dump "$own/record" | cut -f 1 && cat -- "$own/outdated"; } 2>/dev/null | grep . | head -n 20)" || return
  store "$own/releases" "$(values_of snapshot "$own/request") $generation
$(head -n 19 "$own/releases" 2>/dev/null)" || return
  rm -f -- "$own/request" && flush "$own" || fail "$state cannot be written" || return
  cancel_release
}

# The stack's own containers are left to the caller.
cancel_release() {
  resume_other_containers
  forget_file_lists
  rm -f -- "$own/stopped" "$own/before-release" "$home/reserve" "$work/added"
}

# Nobody has seen this data, so its writers get no time to stop. After a boot, the network may not be up yet.
save_failed_release() {
  local tries=0
  timeout 60 docker ps -q --filter "label=com.docker.compose.project=$stack" | xargs -r docker stop -t 0 >/dev/null
  stop_listed_writers || return
  until recall_snapshots && number_snapshot && save_still replaced; do
    tries=$((tries + 1))
    [ "$tries" -lt 6 ] && [ "$(cut -d . -f 1 /proc/uptime)" -lt 300 ] || return 1
    sleep 5
  done
  store "$own/replaced" "$snapshot"
}

# No backup runs while a stack is closed, so the repository need not be asked during the outage.
recall_snapshots() {
  cp -- "$own/lists/$(values_of snapshot "$own/request").newest" "$work/snapshots" 2>/dev/null || list_snapshots
}

# After a restore, only the releases before its snapshot can still be undone.
forget_later_releases() {
  [ -f "$own/releases" ] || return 0
  store "$own/releases" "$(awk -v restored="$wanted" 'is_earlier; $1 == restored { is_earlier = 1 }' "$own/releases")"
}
