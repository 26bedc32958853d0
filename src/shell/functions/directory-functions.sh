rc_my_enter() {
  local directory="$1" hops
  rc_my_way=$directory hops=0
  until rc_my_check_path "$rc_my_way"; do
    if [ -z "$rc_my_link" ] || [ "$hops" -ge 9 ]; then
      cd /
      [ -n "$rc_code" ] || rc_fail unsafe-path "$directory: too many links"
      return 1
    fi
    rc_my_way=$rc_my_link hops=$((hops + 1))
  done
}

rc_my_check_path() {
  local directory="$1" rest part
  rest=${directory#/} part='' rc_my_link='' rc_my_who='' rc_my_shared=''
  cd -P "$directory" 2>/dev/null || rc_fail parent-missing "$directory does not exist or is not a directory; declare it above" || return
  set -- /
  while [ -n "$rest" ]; do
    part=$part/${rest%%/*}
    set -- "$@" "$part"
    case $rest in */*) rest=${rest#*/} ;; *) rest='' ;; esac
  done
  rc_my_check_ancestors "$@"
}

rc_my_check_ancestors() {
  local named real count up seen id uid bits type names
  named='' real='' up=. names=$# count=$#
  while [ "$count" -gt 0 ]; do
    set -- "$@" "$up"
    up=$up/.. count=$((count - 1))
  done
  seen=$(stat -c '%d:%i %u %a %f' -- "$@") || rc_fail unsafe-path "$rc_my_way changed meanwhile" || return
  while read -r id uid bits type; do
    if [ "$names" -gt 0 ]; then
      named="$id $named" names=$((names - 1))
      rc_my_part "$1" "$uid" "$bits" "$type" || return 1
    else
      real="$real$id "
    fi
    shift
  done <<RC_SEEN
$seen
RC_SEEN
  rc_my_here=${named%% *}
  [ "$named" = "$real" ] || rc_fail unsafe-path "$rc_my_way changed meanwhile"
}

rc_my_part() {
  local path="$1" uid="$2" bits="$3" type="$4"
  case $uid in 0 | "$rc_my_who") ;; *)
    if [ -n "$rc_my_who" ]; then
      rc_fail unsafe-path "$path belongs to another account than the folders above it"
      return 1
    fi
    [ -O "$path" ] || rc_my_who=$uid
    ;;
  esac
  case $type in a*)
    rc_my_follow "$path"
    return 1
    ;;
  esac
  [ -z "$rc_my_who" ] || rc_my_shared=yes
  case $bits in *[2367] | *[2367]?) rc_my_shared=yes ;; esac
}

rc_my_follow() {
  local link="$1" target base
  if [ -n "$rc_my_shared$rc_my_who" ]; then
    rc_fail unsafe-path "$link is a link that others than root can change"
    return
  fi
  target=$(readlink -- "$link") || {
    rc_fail unsafe-path "$link changed meanwhile"
    return
  }
  base=${link%/*}
  case $target in /*) base='' target=${target#/} ;; esac
  while :; do
    case $target in
      ../*) base=${base%/*} target=${target#../} ;;
      ./*) target=${target#./} ;;
      *) break ;;
    esac
  done
  rc_my_link=$base/${target%/}${rc_my_way#"$link"}
}

rc_my_stage() {
  read -r rc_my_new </proc/sys/kernel/random/uuid || return 1
  rc_my_new=.rollcall.$rc_my_new
  { printf '%s\n' "$rc_my_way/$rc_my_new" >>"$rc_state/staged" && sync "$rc_state/staged"; } 2>/dev/null
  mkdir -m 700 "./$rc_my_new" || return 1
  rc_bare "./$rc_my_new" || return 1
  cd -P "./$rc_my_new" || return 1
  [ -n "$rc_my_shared" ] || return 0
  rc_my_still_ours "$rc_my_way/$rc_my_new" && return 0
  cd /
  return 1
}

rc_my_still_ours() {
  local path="$1" seen
  seen=$(stat -c '%d:%i %a' . ..) || return 1
  case "$seen " in *700"
$rc_my_here "*) [ ! -O . ] || return 0 ;; esac
  rc_fail unsafe-path "$path was replaced meanwhile"
}

rc_my_unstage() {
  [ ! -e .rollcall.new ] && [ ! -L .rollcall.new ] || rm -f .rollcall.new
  rmdir "../$rc_my_new"
}

# Gives new files the SELinux label that the policy has for their path, instead of that of their directory. restorecon
# does nothing where SELinux is disabled. The policy lets it write to a pipe, but not to the step's log.
rc_label() {
  [ $# -gt 0 ] || return 0
  command -v restorecon >/dev/null 2>&1 || return 0
  restorecon "$@" 2>&1 | cat
}

# Succeeds if new files below the working directory get labels from the policy. If someone gave that directory another
# label, its files are meant to inherit it.
rc_labels_tree() {
  command -v restorecon >/dev/null 2>&1 && [ -z "$(restorecon -nv . 2>&1)" ]
}
