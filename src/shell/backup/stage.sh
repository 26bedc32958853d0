# Fetches a snapshot to BASE/ID/stage/PATH, which touches no data. $swap has the swap's `id`, a copy of its plan, the list of what
# was `fetched`, and `staged` once that is complete and on the disk.
stage_snapshot() {
  local cause
  fill_stage && return 0

  cause=$problem
  close_swap
  fail "$cause"
}

fill_stage() {
  close_swap
  open_swap || return
  list_places >"$work/places" || return
  note_progress

  if [ -s "$work/before" ]; then extract "$wanted" "$work/wanted"; else extract "$wanted"; fi || return
  stage_dumps || return
  for_each_base drop_kept_paths || return
  map_owners || return

  list_stage "$swap/fetched" || return
  need_complete_stage || return
  flush_swap || return
  store "$swap/staged" "$(describe_stage | sha256sum)"
}

# A stage serves only the plan for which it was filled, and only if nothing has changed in it.
is_staged() {
  [ -f "$swap/staged" ] && [ ! -f "$swap/moving" ] || return 1
  [ "$(cat -- "$swap/staged")" = "$(describe_stage | sha256sum)" ] || return 1
  list_stage "$work/left" && [ "$(sort "$work/left" | sha256sum)" = "$(sort "$swap/fetched" | sha256sum)" ]
}

describe_stage() {
  local service
  echo "$wanted $(wc -l <"$work/before")"
  cat -- "$work/pairs" "$work/loads" "$work/parts" "$work/keep" "$work/wanted"
  for service in $(cut -f 3 "$work/loads"); do
    timeout 60 docker container inspect -f '{{.Image}} {{.Config.User}}{{range .Config.Env}}{{"\n"}}{{.}}{{end}}' "$(live_container "$service")" | sort
  done
}

open_swap() {
  mkdir -p -- "$swap" || fail_to_write || return
  cp -- "$work/pairs" "$work/loads" "$work/roots" "$work/parts" "$swap" && flush "$swap/parts" || fail_to_write || return
  store "$swap/id" "$(date -u +%Y%m%d-%H%M%S)-$(od -An -N4 -tx1 /dev/urandom | tr -d ' ')" || return
  for_each_base create_swap_directory
}

# A base may be inside storage, where a database must be able to read it, and where a container could put a link in its place.
create_swap_directory() {
  local base="$1" directory="$2"
  [ ! -L "$base" ] && (umask 022 && mkdir -p -- "$base") && mkdir -- "$directory" "$directory/stage" "$directory/old" && return 0
  fail "$base cannot be created; is its disk full or read-only?"
}

# Removes the stage. Files that were moved aside stay until they are retired.
close_swap() {
  local base directory
  if [ -s "$swap/id" ]; then
    rm -f -- "$swap/staged" "$swap/moving"
    while IFS=$tab read -r base _; do
      directory=$base/$(cat -- "$swap/id")
      is_real_path "$directory" || continue
      rm -rf --one-file-system -- "$directory/stage"
      remove_if_empty "$directory/old"
    done <"$swap/parts"
  fi
  rm -rf -- "$swap" "$own/progress"
}

is_real_path() {
  local path="$1"
  [ "$(readlink -m -- "$path")" = "$path" ]
}

# Prints the stage that holds a path, or nothing.
stage_of() {
  local path="$1"
  wanted=$path list_awk '{ bases[path] = $1 }
    END { part = nearest(ENVIRON["wanted"], bases); if (part != "") print bases[part] "/" id "/stage" }' id="$(cat -- "$swap/id")" "$work/parts"
}

# Prints the places for `extract`: each pair, and then the mounts in it.
list_places() {
  local type former root path
  while IFS=$tab read -r _ type _ _ _ former root; do
    print_place "$type" "$former" "$root" || return
    while IFS=$tab read -r _ path; do
      [ "$path" != "$root" ] && is_within "$path" "$root" && [ -d "$path" ] || continue
      create_in_stage "${path%/*}" && print_place directory "$former${path#"$root"}" "$path" || return
    done <"$work/parts"
  done <"$work/pairs"
}

print_place() {
  local type="$1" former="$2" path="$3"
  [ "$type" = file ] || create_in_stage "$path" || return
  printf '%s\t%s\t%s\n' "$type" "$former" "$(stage_of "$path")$path" || fail_to_write
}

# Creates a directory like the live one, whose attributes count if the snapshot lacks it. New files inherit its SELinux label.
create_in_stage() {
  local path="$1" staged
  staged=$(stage_of "$path")$path
  is_real_path "$staged" || fail "the snapshot has a link in place of $path" || return
  [ ! -d "$staged" ] || return 0
  if is_within_any "${path%/*}" "$work/roots"; then create_in_stage "${path%/*}" || return; fi

  (umask 022 && mkdir -p -- "$staged") || fail "$staged cannot be created; is its disk full?" || return
  [ -d "$path" ] || return 0
  create_empty_like "$path" "$staged" 2>/dev/null
  if has_selinux; then chcon --reference "$path" -- "$staged" 2>/dev/null; fi
  return 0
}

has_selinux() { selinuxenabled 2>/dev/null; }

note_progress() {
  local kilobytes path
  cat -- "$work/pairs" "$work/loads" | while IFS=$tab read -r _ _ _ _ kilobytes _ path; do
    printf '%s %s\n' "$kilobytes" "$(stage_of "$path")$path"
  done >"$own/progress"
}

stage_dumps() {
  local dump path status
  [ -s "$work/loads" ] || return 0
  while IFS=$tab read -r _ dump _ _ _ _ path; do
    [ -e "$path" ] || create_for_dump "$dump" "$path" || fail "$path cannot be created" || return
    create_in_stage "$path" || return
  done <"$work/loads"

  load_dumps "$staging_root"
  status=$?
  remove_drill
  return "$status"
}

# Prints the root below which an isolated copy finds a path. With staging_root, that is the stage for all that is staged.
root_of() {
  local root="$1" path="$2" stage=''
  [ "$root" != "$staging_root" ] || stage=$(stage_of "$path")
  printf '%s\n' "${stage:-$root}"
}

drop_kept_paths() {
  local stage="$2/stage" path
  while IFS= read -r path; do
    [ -e "$stage$path" ] || [ -L "$stage$path" ] || continue
    is_real_path "$stage${path%/*}" || continue
    rm -rf --one-file-system -- "$stage$path" || fail "$stage cannot be written" || return
  done <"$work/keep"
}

# Lists what is staged, under the paths that it will have.
list_stage() {
  local list="$1"
  for_each_base print_stage >"$list"
}

print_stage() {
  local base="$1" stage="$2/stage"
  printf '%s\n' "$stage" >"$work/stage-root" || fail_to_write || return
  list_files "$work/stage-root" "$work/stage-list" || return
  stage=$stage list_awk '{ $NF = substr(path, length(ENVIRON["stage"]) + 1); print }' "$work/stage-list" |
    select_on_base "$base" || fail_to_write
}

# To restic, a pattern that matches nothing is no error.
need_complete_stage() {
  local key files path
  if [ -s "$work/before" ]; then
    list_awk 'file == "same" { same[path]; next }
      { key = type FS (type == "f" ? size : "") FS path }
      file == "fetched" { fetched[key]; next }
      type != "s" && !(path in same) && !(key in fetched) { exit 1 }' "$work/same" "$swap/fetched" "$work/before" && return 0
    rm -f -- "$own/lists/$wanted"
    fail "the snapshot differs from the node's list of its files; the next attempt fetches all of it" || return
  fi

  while IFS=$tab read -r key _ files _ _ _ path; do
    printf '%s\n' "$path" >"$work/paired"
    [ "$files" -gt "$(select_within "$work/paired" <"$work/kept-files" | wc -l)" ] || continue
    select_within "$work/paired" <"$swap/fetched" 2>/dev/null | grep -qv '^d' || fail "restic has restored no file of $key" || return
  done <"$work/pairs"
}

flush_swap() {
  { cut -f 1 "$work/parts" | sort -u && echo "$swap"; } | tr '\n' '\0' | xargs -0 sync -f -- ||
    fail "the data cannot be written to its disk"
}
