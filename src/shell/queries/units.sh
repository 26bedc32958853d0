# INDEX UNIT...: prints the properties of the units, as reported by the manager in $rc_manager.
rc_units() {
  local index="$1" number=0 unit_lines='' as_shown='' to_ask='' numbers='' shown newline field properties
  shift
  rc_uptime='' rc_scripts='' rc_script_states=''
  shown=$($rc_manager show --no-pager -p "$rc_properties" -- "$@" 2>/dev/null)
  { read -r rc_uptime _ </proc/uptime; } 2>/dev/null
  printf 'manager %s %s\n%s\n' "$index" "$rc_uptime" "$shown"
  # systemd promises no order of properties, only an empty line between units. Splitting at line ends would drop that line, so
  # the text is split at equals signs, and joined again.
  IFS='=' newline='
'
  shown=$shown$newline$newline
  set -f
  for field in $shown; do
    IFS=$newline
    case $field in
      *"$newline$newline"*) properties=$unit_lines${field%%"$newline$newline"*} unit_lines=${field#*"$newline$newline"}= ;;
      *) unit_lines=$unit_lines$field= && continue ;;
    esac
    rc_read_unit $properties
    number=$((number + 1))
    rc_note_if_failed "$rc_invocation"
    case "${rc_restarts:-0} $rc_active" in
      *auto-restart* | [1-9]*) echo "exit $number $(unset IFS; rc_judge_unit_exit "$rc_manager" "$rc_id")" ;;
    esac
    case "$rc_id $rc_active" in
      *'.timer active/running') echo "missed $number $(rc_count_missed_times $properties)" ;;
    esac
    if rc_select_server "$rc_pid"; then
      rc_print_server "$number" "$rc_pid"
      echo "needs $number $(unset IFS; rc_follow_units "$rc_needed_units" "$rc_id" $rc_manager | head -n 200 | paste -sd ' ' -)"
    fi
    case $rc_source in /etc/init.d/* | /etc/rc.d/init.d/*) rc_note_init_script "$number" "${rc_source##*/}" ;; esac
    # is-enabled stops at a unit whose file is gone, and runs init scripts for generated ones.
    case $rc_file in '' | /run/systemd/generator*) continue ;; esac
    [ -e "$rc_file" ] || continue
    if rc_is_as_shown "$rc_id"; then
      as_shown="$as_shown $number"
    else
      to_ask="$to_ask \"\${$number}\"" numbers="$numbers $number"
    fi
  done
  set +f
  unset IFS
  printf 'shown%s\n' "$as_shown"
  [ -n "$rc_scripts$numbers" ] || return 0
  printf 'enabled%s\n%s' "$rc_scripts$numbers" "$rc_script_states"
  [ -z "$to_ask" ] || eval "$rc_manager is-enabled -- $to_ask" 2>/dev/null
}

# PROPERTY=VALUE...: prints how many of a timer's calendar times have passed since it started its service, up to two of each.
rc_count_missed_times() {
  local line since='' calendar
  for line; do
    case $line in LastTriggerUSec=*) since=${line#*=} ;; esac
  done
  for line; do
    case $line in 'TimersCalendar={ OnCalendar='*) calendar=${line#*OnCalendar=} ;; *) continue ;; esac
    timeout 10 systemd-analyze calendar --iterations=2 "--base-time=$since" -- "${calendar% ; *}" 2>/dev/null
  done | grep -c 'From now: .* ago'
}

# systemd calls the unit of an init script "generated". It starts at boot if a multi-user runlevel links to the script.
# Adds the unit to rc_scripts, and its state to rc_script_states.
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

# PROPERTY=VALUE...: parses the properties of one unit into variables, and adds related services to rc_related.
rc_read_unit() {
  local line
  rc_id='' rc_active=/ rc_restarts='' rc_up='' rc_invocation='' rc_pid=0
  rc_file='' rc_file_state='' rc_outdated='' rc_source=''
  for line in "$@"; do
    case $line in
      Id=*) rc_id=${line#*=} ;;
      ActiveState=*) rc_active=${line#*=}$rc_active ;;
      SubState=*) rc_active=$rc_active${line#*=} ;;
      NRestarts=*) rc_restarts=${line#*=} ;;
      ActiveEnterTimestampMonotonic=*) rc_up=${line#*=} ;;
      MainPID=*) rc_pid=${line#*=} ;;
      InvocationID=*) rc_invocation=${line#*=} ;;
      FragmentPath=*) rc_file=${line#*=} ;;
      SourcePath=*) rc_source=${line#*=} ;;
      UnitFileState=*) rc_file_state=${line#*=} ;;
      NeedDaemonReload=*) rc_outdated=${line#*=} ;;
      *.service*) case ,$rc_relations, in *",${line%%=*},"*) rc_related="$rc_related ${line#*=}" ;; esac ;;
    esac
  done
}

# Succeeds if the links on disk confirm the UnitFileState that the manager has cached.
rc_is_as_shown() {
  local unit="$1" state=disabled link
  [ "$rc_manager $rc_outdated" = 'systemctl no' ] || return 1
  set +f
  for link in /etc/systemd/system/*.wants/"$unit" /etc/systemd/system/*.requires/"$unit"; do
    [ ! -L "$link" ] || state=enabled
  done
  for link in /etc/systemd/system/"$unit" /run/systemd/system/"$unit" /run/systemd/system/*/"$unit"; do
    [ ! -L "$link" ] || state=''
  done
  set -f
  [ "$state" = "$rc_file_state" ]
}

rc_units_and_dependents() {
  local index="$1" dependents='' unit
  rc_related=''
  rc_units "$@"
  for unit in $rc_related; do
    case " $* $dependents " in *" $unit "*) continue ;; esac
    case $unit in *.service) dependents="$dependents $unit" ;; esac
  done
  [ -z "$dependents" ] || rc_units "$index+" $dependents
}
