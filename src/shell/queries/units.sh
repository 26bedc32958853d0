# rc_units INDEX UNIT...: prints the properties of the units, as reported by the manager in $rc_manager.
rc_units() {
  rc_index=$1 rc_uptime=''
  shift
  rc_shown=$($rc_manager show --no-pager -p "$rc_properties" -- "$@" 2>/dev/null)
  { read -r rc_uptime rc_rest </proc/uptime; } 2>/dev/null
  printf 'manager %s %s\n%s\n' "$rc_index" "$rc_uptime" "$rc_shown"
  rc_number=0 rc_unit_lines='' rc_files='' rc_numbers='' rc_true='' rc_scripts='' rc_script_states=''
  IFS='
'
  set -f
  # systemd promises no order of properties, only an empty line between units. Field splitting drops empty lines, so they get a dot.
  for rc_line in $(printf '%s\n\n' "$rc_shown" | sed 's/^$/./'); do
    if [ "$rc_line" != . ]; then
      rc_unit_lines=$rc_unit_lines$rc_line$IFS
      continue
    fi
    rc_read_unit $rc_unit_lines
    rc_unit_lines='' rc_number=$((rc_number + 1))
    rc_note_if_failed "$rc_invocation"
    case "${rc_restarts:-0} $rc_active" in
      *auto-restart* | [1-9]*) echo "exit $rc_number $(unset IFS; rc_judge_unit_exit "$rc_manager" "$rc_id")" ;;
    esac
    if rc_select_server "$rc_pid"; then
      rc_print_server "$rc_number" "$rc_pid"
      echo "needs $rc_number $(unset IFS; rc_follow_units "$rc_needed_units" "$rc_id" $rc_manager | head -n 200 | paste -sd ' ' -)"
    fi
    case $rc_source in /etc/init.d/* | /etc/rc.d/init.d/*) rc_note_init_script "$rc_number" "${rc_source##*/}" ;; esac
    # is-enabled stops at a unit whose file is gone, and runs init scripts for generated ones.
    case $rc_file in '' | /run/systemd/generator*) continue ;; esac
    [ -e "$rc_file" ] || continue
    if rc_is_as_shown "$rc_id"; then
      rc_true="$rc_true $rc_number"
    else
      rc_files="$rc_files \"\${$rc_number}\"" rc_numbers="$rc_numbers $rc_number"
    fi
  done
  set +f
  unset IFS
  printf 'shown%s\n' "$rc_true"
  [ -n "$rc_scripts$rc_numbers" ] || return 0
  printf 'enabled%s\n%s' "$rc_scripts$rc_numbers" "$rc_script_states"
  [ -z "$rc_files" ] || eval "$rc_manager is-enabled -- $rc_files" 2>/dev/null
}

# systemd calls the unit of an init script "generated". It starts at boot if a multi-user runlevel links to the script.
rc_note_init_script() {
  local number="$1" name="$2" state=disabled link
  set +f
  for link in /etc/rc[234].d/S[0-9][0-9]"$name" /etc/rc.d/rc[234].d/S[0-9][0-9]"$name"; do
    [ ! -L "$link" ] || state=enabled
  done
  set -f
  rc_scripts="$rc_scripts $number"
  rc_script_states="$rc_script_states$state
"
}

# PROPERTY=VALUE...: parses the properties of one unit into variables.
rc_read_unit() {
  rc_id='' rc_active=/ rc_restarts='' rc_up='' rc_invocation='' rc_file='' rc_file_state='' rc_outdated='' rc_source='' rc_pid=0
  for rc_line in "$@"; do
    case $rc_line in
      Id=*) rc_id=${rc_line#*=} ;;
      ActiveState=*) rc_active=${rc_line#*=}$rc_active ;;
      SubState=*) rc_active=$rc_active${rc_line#*=} ;;
      NRestarts=*) rc_restarts=${rc_line#*=} ;;
      ActiveEnterTimestampMonotonic=*) rc_up=${rc_line#*=} ;;
      MainPID=*) rc_pid=${rc_line#*=} ;;
      InvocationID=*) rc_invocation=${rc_line#*=} ;;
      FragmentPath=*) rc_file=${rc_line#*=} ;;
      SourcePath=*) rc_source=${rc_line#*=} ;;
      UnitFileState=*) rc_file_state=${rc_line#*=} ;;
      NeedDaemonReload=*) rc_outdated=${rc_line#*=} ;;
      *.service*) case ,$rc_relations, in *",${rc_line%%=*},"*) rc_related="$rc_related ${rc_line#*=}" ;; esac ;;
    esac
  done
}

# Succeeds if the links on disk confirm the UnitFileState that the manager has cached.
rc_is_as_shown() {
  [ "$rc_manager $rc_outdated" = 'systemctl no' ] || return 1
  rc_links=disabled
  set +f
  for rc_link in /etc/systemd/system/*.wants/"$1" /etc/systemd/system/*.requires/"$1"; do
    [ ! -L "$rc_link" ] || rc_links=enabled
  done
  for rc_link in /etc/systemd/system/"$1" /run/systemd/system/"$1" /run/systemd/system/*/"$1"; do
    [ ! -L "$rc_link" ] || rc_links=''
  done
  set -f
  [ "$rc_links" = "$rc_file_state" ]
}

rc_units_and_dependents() {
  rc_related='' rc_dependents=''
  rc_units "$@"
  for rc_word in $rc_related; do
    case " $* $rc_dependents " in *" $rc_word "*) continue ;; esac
    case $rc_word in *.service) rc_dependents="$rc_dependents $rc_word" ;; esac
  done
  [ -z "$rc_dependents" ] || rc_units "$1+" $rc_dependents
}
