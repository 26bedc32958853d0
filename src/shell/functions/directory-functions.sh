rc_my_enter() {
  rc_my_way=$1 rc_my_hops=0
  until rc_my_check_path "$rc_my_way"; do
    [ -n "$rc_my_link" ] && [ "$rc_my_hops" -lt 9 ] || {
      cd /
      [ -n "$rc_code" ] || rc_fail unsafe-path "$1: too many links"
      return 1
    }
    rc_my_way=$rc_my_link rc_my_hops=$((rc_my_hops + 1))
  done
}

rc_my_check_path() {
  rc_my_rest=${1#/} rc_my_part='' rc_my_up=. rc_my_link='' rc_my_who='' rc_my_shared=''
  cd -P "$1" 2>/dev/null || {
    rc_fail parent-missing "$1 does not exist or is not a directory; declare it above"
    return 1
  }
  set -- /
  while [ -n "$rc_my_rest" ]; do
    rc_my_part=$rc_my_part/${rc_my_rest%%/*}
    set -- "$@" "$rc_my_part"
    case $rc_my_rest in */*) rc_my_rest=${rc_my_rest#*/} ;; *) rc_my_rest='' ;; esac
  done
  rc_my_names=$#
  rc_my_check_ancestors "$@"
}

rc_my_check_ancestors() {
  rc_my_named='' rc_my_real='' rc_my_count=$#
  while [ "$rc_my_count" -gt 0 ]; do
    set -- "$@" "$rc_my_up"
    rc_my_up=$rc_my_up/.. rc_my_count=$((rc_my_count - 1))
  done
  rc_my_seen=$(stat -c '%d:%i %u %a %f' -- "$@") || {
    rc_fail unsafe-path "$rc_my_way changed meanwhile"
    return 1
  }
  while read -r rc_my_id rc_my_uid rc_my_bits rc_my_type; do
    if [ "$rc_my_names" -gt 0 ]; then
      rc_my_named="$rc_my_id $rc_my_named" rc_my_names=$((rc_my_names - 1))
      rc_my_part "$1" || return 1
    else
      rc_my_real="$rc_my_real$rc_my_id "
    fi
    shift
  done <<RC_SEEN
$rc_my_seen
RC_SEEN
  rc_my_here=${rc_my_named%% *}
  [ "$rc_my_named" = "$rc_my_real" ] || rc_fail unsafe-path "$rc_my_way changed meanwhile"
}

rc_my_part() {
  case $rc_my_uid in 0 | "$rc_my_who") ;; *)
    if [ -n "$rc_my_who" ]; then
      rc_fail unsafe-path "$1 belongs to another account than the folders above it"
      return 1
    fi
    [ -O "$1" ] || rc_my_who=$rc_my_uid
    ;;
  esac
  case $rc_my_type in a*)
    rc_my_follow "$1"
    return 1
    ;;
  esac
  [ -z "$rc_my_who" ] || rc_my_shared=yes
  case $rc_my_bits in *[2367] | *[2367]?) rc_my_shared=yes ;; esac
}

rc_my_follow() {
  if [ -n "$rc_my_shared$rc_my_who" ]; then
    rc_fail unsafe-path "$1 is a link that others than root can change"
    return
  fi
  rc_my_to=$(readlink -- "$1") || {
    rc_fail unsafe-path "$1 changed meanwhile"
    return
  }
  rc_my_base=${1%/*}
  case $rc_my_to in /*) rc_my_base='' rc_my_to=${rc_my_to#/} ;; esac
  while :; do
    case $rc_my_to in
      ../*) rc_my_base=${rc_my_base%/*} rc_my_to=${rc_my_to#../} ;;
      ./*) rc_my_to=${rc_my_to#./} ;;
      *) break ;;
    esac
  done
  rc_my_link=$rc_my_base/${rc_my_to%/}${rc_my_way#"$1"}
}

rc_my_stage() {
  read -r rc_my_new </proc/sys/kernel/random/uuid || return 1
  rc_my_new=.rollcall.$rc_my_new
  { printf '%s\n' "$rc_my_way/$rc_my_new" >>"$rc_state/staged" && sync "$rc_state/staged"; } 2>/dev/null
  mkdir -m 700 "./$rc_my_new" && rc_bare "./$rc_my_new" && cd -P "./$rc_my_new" || return 1
  [ -z "$rc_my_shared" ] || rc_my_still_ours "$rc_my_way/$rc_my_new" && return 0
  cd /
  return 1
}

rc_my_still_ours() {
  rc_my_seen=$(stat -c '%d:%i %a' . ..) || return 1
  case "$rc_my_seen " in *700"
$rc_my_here "*) [ ! -O . ] || return 0 ;; esac
  rc_fail unsafe-path "$1 was replaced meanwhile"
}

rc_my_unstage() {
  rm -f .rollcall.new
  rmdir "../$rc_my_new"
}

# Gives new files the SELinux label that the policy has for their path, instead of that of their directory. restorecon
# does nothing where SELinux is disabled. The policy lets it write to a pipe, but not to the step's log.
rc_label() {
  [ $# -eq 0 ] || ! command -v restorecon >/dev/null 2>&1 || restorecon "$@" 2>&1 | cat
}

# Succeeds if new files below the working directory get labels from the policy. If someone gave that directory another
# label, its files are meant to inherit it.
rc_labels_tree() {
  command -v restorecon >/dev/null 2>&1 && [ -z "$(restorecon -nv . 2>&1)" ]
}
