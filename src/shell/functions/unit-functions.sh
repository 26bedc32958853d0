rc_my_manager() {
  if [ -z "$1" ]; then
    [ -d /run/systemd/system ] || {
      rc_fail manager-unreachable "systemd is not running here"
      return 1
    }
    rc_my_manage() { "$rc_my_how" systemctl --no-ask-password --no-pager "$@"; }
    return 0
  fi
  rc_my_uid=$(id -u "$1") && rc_my_gid=$(id -g "$1") || {
    rc_fail manager-unreachable "there is no user $1"
    return 1
  }
  if [ ! -S "/run/user/$rc_my_uid/systemd/private" ]; then
    rc_fail manager-unreachable "the service manager of $1 is not running: loginctl enable-linger $1"
    return 1
  fi
  rc_my_manage() {
    "$rc_my_how" setpriv "--reuid=$rc_my_uid" "--regid=$rc_my_gid" --init-groups \
      env "XDG_RUNTIME_DIR=/run/user/$rc_my_uid" systemctl --user --no-ask-password --no-pager "$@"
  }
}

rc_my_systemctl() {
  rc_my_how=rc_timed
  rc_my_manage "$@"
}

rc_my_briefly() { timeout 20 "$@"; }
rc_my_ask() {
  rc_my_how=rc_my_briefly
  rc_my_manage "$@"
}

rc_my_journal() { timeout 20 journalctl -q --no-pager -o cat -n 12 "--since=-$((rc_now - ${rc_since:-0} + 1))s" "$@" 2>/dev/null | grep .; }
rc_my_unit_log() {
  timeout 10 journalctl --sync 2>/dev/null
  rc_clock
  { rc_my_journal "_SYSTEMD_UNIT=$1" + "_SYSTEMD_USER_UNIT=$1" || rc_my_journal -p notice -u "$1"; } | rc_tail "$rc_words_kept"
  rc_my_journal "UNIT=$1" + "USER_UNIT=$1" | rc_unit_result
}

rc_my_explain_unit_failure() {
  case $(rc_my_ask show -p LoadState -- "$1" 2>/dev/null) in
    LoadState=masked) rc_fail unit-masked "$1 is masked" ;;
    *) rc_fail unit-failed "$(rc_my_unit_log "$1")" ;;
  esac
  return 1
}

rc_my_reset_failed() { rc_my_manager "$1" && { rc_my_ask reset-failed -- "$2" >/dev/null 2>&1 || :; }; }
rc_my_run() {
  rc_my_reset_failed "$1" "$3" || return 1
  rc_my_systemctl "${rc_again:-$2}" -- "$3" || rc_my_explain_unit_failure "$3"
}

rc_my_stop() {
  rc_my_manager "$1" || return 1
  rc_my_systemctl stop -- "$2" && return 0
  case $(rc_my_ask show -p ActiveState -- "$2" 2>/dev/null) in ActiveState=inactive | ActiveState=failed) return 0 ;; esac
  rc_my_explain_unit_failure "$2"
}

rc_my_has_file() { [ -f "/etc/systemd/system/$1" ] && [ ! -L "/etc/systemd/system/$1" ]; }
rc_my_own_name() {
  if [ -z "$1" ] && rc_my_has_file "$2"; then
    rc_my_id=$2
    return
  fi
  rc_my_id=$(rc_my_ask show -p Id -- "$2" 2>/dev/null)
  rc_my_id=${rc_my_id#Id=}
  [ -n "$rc_my_id" ] || rc_my_id=$2
}

rc_my_enable() {
  rc_my_manager "$1" || return 1
  rc_my_own_name "$1" "$2"
  rc_my_again=$3
  [ ! -L "/etc/systemd/system/$rc_my_id" ] || rc_my_again=enable
  rc_my_systemctl "$rc_my_again" -- "$rc_my_id" && return 0
  rc_my_ask daemon-reload
  rc_my_explain_unit_failure "$rc_my_id"
}

rc_my_disable() {
  rc_my_manager "$1" || return 1
  rc_my_own_name "$1" "$2"
  case $(rc_my_ask show -p LoadState -- "$rc_my_id" 2>/dev/null) in LoadState=not-found) return 0 ;; esac
  if ! rc_my_systemctl disable -- "$rc_my_id"; then
    rc_my_file=$(rc_my_ask show -p FragmentPath -- "$rc_my_id" 2>/dev/null)
    case $rc_my_file in FragmentPath=*) [ -e "${rc_my_file#*=}" ] || return 0 ;; esac
    rc_my_explain_unit_failure "$rc_my_id"
    return 1
  fi
  case $(rc_my_ask is-enabled -- "$rc_my_id" 2>/dev/null) in enabled-runtime) ;; *) return 0 ;; esac
  rc_my_systemctl disable --runtime -- "$rc_my_id" || rc_my_explain_unit_failure "$rc_my_id"
}

rc_my_reload() {
  rc_my_manager "$1" || return 1
  rc_my_systemctl daemon-reload || rc_fail unit-failed
}
