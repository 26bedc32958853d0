# Reports the commit and the changed files of checkouts. A key is "UNTRACKED PATH", where UNTRACKED is no or normal.
# git obeys a checkout's own configuration, so it must run as the owner. Each owner's checkouts are therefore one batch.

# git reads one repository per process. The owner is checked again, because the directory may have been replaced.
# shellcheck disable=SC2016
rc_status_script='
status() {
  exec git --git-dir=.git --work-tree=. --no-optional-locks -c core.fsmonitor= -c core.quotePath=false "$@" \
    status --porcelain=v2 --branch --no-renames --untracked-files="${key%% *}" --ignored="$ignored" --ignore-submodules="$submodules"
}
for key; do
  printf "@%s\n" "$key"
  cd -P "${key#* }" && [ -O . ] || continue
  ignored=no submodules=all
  [ "${key%% *}" = no ] || ignored=traditional submodules=none
  found=$(status)
  case $found in
    *" 100755 100644 "* | *" 100644 100755 "*)
      # git does not say whether the content of a file with another mode has changed too.
      (status -c core.fileMode=false)
      printf "%s\n" "$found" | sed -n "s/^1 .. .... [0-9]* 100755 100644 [^ ]* [^ ]* /# mode /p"
      ;;
    ?*) printf "%s\n" "$found" ;;
  esac
done'

# UID:GID KEY...: reads the checkouts that belong to this owner, running git as that user.
rc_read_checkouts_of() {
  local ids="$1" key
  shift
  for key; do
    shift
    case $rc_owners in *"
$ids ${key#* }
"*) [ ! -e "${key#* }/.git" ] || set -- "$@" "$key" ;; esac
  done
  [ $# -gt 0 ] || return 0
  {
    rc_timeout=$((30 * $#))
    cd -P "${1#* }" && rc_my_as_owner sh -c "$rc_status_script" sh "$@"
  } | awk -v probe="$rc_probe" '
    BEGIN {
      for (place = 1; place < ARGC; place++) lines_left[ARGV[place]] = 500
      ARGC = 1
    }
    /^@/ { key = substr($0, 2); next }
    lines_left[key]-- > 0 { print probe " " key "\t" $0 }' "$@"
}

rc_owners="
$(for rc_key; do printf '%s\0' "${rc_key#* }"; done | xargs -0 stat -L -c '%u:%g %n')
"
for rc_ids in $(printf '%s' "$rc_owners" | cut -d ' ' -f 1 | sort -u); do rc_read_checkouts_of "$rc_ids" "$@"; done
