# Backs up, drills and restores the data of this node with restic. rollcall installs this file; do not edit it.
# `sh backup restic ARGUMENT...` runs restic on the node's repository.
# Its global variables: home, state, work, tab, problem, cause, is_step, is_reopening, declared_address, repositories, host, listing, restic_minor, restic_cause, restic_frame, restic_input, restic_feeder, data, own, stack, id, number, snapshot, wanted, proof, skipped, shared_units, restored_count, swap, swap_name, staging_root, is_before_release, host_paths, max_unasked_gib.
# Version: 2
set -u
umask 077
export LC_ALL=C HOME=/root PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
home=${0%/*}
state=${home%/*}
work=$home/work
tab=$(printf '\t')
problem=''
listing=${ROLLCALL_LISTING-}
staging_root=$home/load
# The directory for swaps at the top of a mount, which may be a database's storage. PostgreSQL's tools skip a name that begins like this.
swap_name=pgsql_tmp_rollcall

fail() {
  problem=$1
  return 1
}

fail_to_write() { fail "$state cannot be written; is its disk full?"; }

# PATH...: without -d, the sync of uutils flushes every file system.
flush() { sync -d -- "$@"; }

# Replaces a file, so that a power cut leaves the old text or the new one.
store() {
  local file="$1" text="$2"
  printf '%s\n' "$text" >"$file.new" && flush "$file.new" && mv -f -- "$file.new" "$file" && flush "${file%/*}" || fail_to_write
}

add_line() {
  local file="$1" line="$2"
  store "$file" "$(grep -svxF -- "$line" "$file"; printf '%s\n' "$line")"
}

remove_line() {
  local file="$1" line="$2" rest
  grep -qsxF -- "$line" "$file" || return 0
  if rest=$(grep -vxF -- "$line" "$file"); then store "$file" "$rest"; else rm -f -- "$file"; fi
}

# FILE COMMAND...: runs it, and writes only the end of its output to the file.
keep_output() {
  local file="$1" status
  shift
  status=$({ { "$@" 2>&1 6>&-; echo "$?" >&6; } | tail -c 262144 >"$file"; } 6>&1)
  return "${status:-1}"
}

# Prints what follows the first word in the lines of a file that begin with it.
values_of() {
  local word="$1" file="$2"
  [ ! -f "$file" ] || sed -n "s/^$word //p" -- "$file"
}

is_within() {
  local path="$1" directory="$2"
  case $path/ in "${directory%/}"/*) ;; *) return 1 ;; esac
}

is_within_any() {
  local path="$1" file="$2" directory
  while IFS= read -r directory; do
    if is_within "$path" "$directory"; then return 0; fi
  done <"$file"
  return 1
}

free_kilobytes() {
  local path="$1"
  while [ ! -e "$path" ]; do path=$(dirname -- "$path"); done
  df -Pk -- "$path" | awk 'NR == 2 { print $4 }'
}

# Selects a stack or a directory by a name such as compose:shop or directory:/var/lib/notes. Sets data, own, swap and stack.
select_data() {
  data=$1
  own=$state/data/$(printf %s "$data" | tr / %)
  swap=$own/swap
  case $data in compose:*) stack=${data#compose:} ;; *) stack='' ;; esac
  problem=''
  mkdir -p -- "$own" "$work" || fail "$state cannot be written; is its disk full?"
}

# Prints the names of the stacks that rollcall has deployed, and of the directories that are declared as data.
list_data() {
  local path
  for path in "$state"/stack-*; do
    case ${path##*/} in *.* | *'*') ;; *) echo "compose:${path##*/stack-}" ;; esac
  done
  for path in "$state"/data/directory:*/declared; do
    [ ! -f "$path" ] || basename -- "${path%/declared}" | tr % /
  done
}
