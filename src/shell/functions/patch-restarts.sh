# Restarts the declared services that have replaced files loaded. The step defines rc_pa_each_service FUNCTION, which calls
# FUNCTION USER UNIT VALIDATOR for each declared unit.

# All validators run first, so that a broken configuration leaves every service running.
rc_pa_restart_stale() {
  rc_pa_list_stale || return
  rc_pa_all_due=''
  rc_pa_each_service rc_pa_collect_due || return
  rc_pa_each_service rc_pa_validate_if_due || return
  rc_pa_each_service rc_pa_restart_if_due
}

rc_pa_list_old_code() {
  rc_stale_mappings
  rc_stale_modules
}

# Sets rc_pa_stale to the lines "UNIT INODE FILE" that a restart may cure. Those that survived an earlier one are left out.
rc_pa_list_stale() {
  rc_pa_stale=$(rc_pa_list_old_code | grep '^[^ ]*\.service ' | rc_pa_drop_excluded) ||
    rc_fail restart-failed "the exclusions in /etc/needrestart cannot be read; check them with needrestart -r l" || return 1
  rc_pa_stale=$(printf '%s\n' "$rc_pa_stale" | cut -d ' ' -f 1,3- | awk -v file="$rc_state/stale-after-restart" '
    BEGIN { while ((getline line <file) > 0) known[line] } !($0 in known)')
}

# Filters the output of rc_stale_mappings. needrestart's configuration is a Perl program. Without it, the services stay whose restart
# would end sessions, connections or guests.
rc_pa_drop_excluded() {
  if [ ! -e /etc/needrestart/needrestart.conf ]; then
    sed -E '/^(dbus|systemd-logind|(serial-)?getty@|networking|NetworkManager|openvpn|docker|libvirt|virtlo[cg]|(g|sd|light)dm)[^ ]* /d'
    return
  fi
  perl -e '
    our (%nrconf, $LOGPREF) = (verbosity => 0);
    do "/etc/needrestart/needrestart.conf";
    die $@ if $@;
    sub matches { my ($text, $patterns) = @_; grep { $text =~ /$_/ } @{$patterns || []} }
    my $overrides = $nrconf{override_rc} || {};
    my @units = (@{$nrconf{blacklist_rc} || []}, grep { !$overrides->{$_} } keys %$overrides);
    while (my $line = <STDIN>) {
      my ($unit, $pid, undef, $file) = split / /, $line =~ s/\n//r, 4;
      my $program = (readlink("/proc/$pid/exe") // "") =~ s/ \(deleted\)$//r;
      print $line unless matches($unit =~ s,.*/,,r, \@units) || matches($program, $nrconf{blacklist})
        || matches($file, $nrconf{blacklist_mappings}) || matches("$file (deleted)", $nrconf{blacklist_mappings});
    }'
}

# Sets rc_pa_due to the services to restart among a unit, its parts, and what it starts if it is a socket.
rc_pa_select_services() {
  local user="$1" unit="$2" relations related
  rc_pa_due='' rc_pa_prefix=${user:+$(id -u "$user")/} relations=Id,ConsistsOf
  [ -n "$rc_pa_stale" ] || [ -s "$rc_pa_home/restarted" ] || return 0
  # A user's manager that is not running has no service to restart.
  if ! rc_my_manager "$user"; then
    rc_code='' rc_detail=''
    return 0
  fi
  case $unit in *.socket) relations=Triggers ;; esac
  for related in $(rc_my_ask show --value -p "$relations" -- "$unit" | sed 's/"//g; s/\\\\/\\/g'); do
    if rc_pa_is_due "$rc_pa_prefix$related" "$related"; then rc_pa_due="$rc_pa_due $related"; fi
  done
}

# Succeeds if a service is stale and can be restarted, or if an earlier attempt of this patch left it stopped.
rc_pa_is_due() {
  local key="$1" unit="$2" properties
  if ! printf '%s\n' "$rc_pa_stale" | cut -d ' ' -f 1 | grep -qxF -- "$key"; then
    grep -qsxF -- "$key" "$rc_pa_home/restarted" && ! rc_my_ask is-active -q -- "$unit"
    return
  fi
  properties=" $(rc_my_ask show -p ActiveState,Type,RemainAfterExit,RefuseManualStop,RefuseManualStart,KillMode -- "$unit" | tr '\n' ' ')"
  case $properties in *RefuseManualStop=yes* | *RefuseManualStart=yes* | *ActiveState=inactive*) return 1 ;; esac
  # A restart would repeat the work of a job, or end the connection together with the service that accepted it.
  case $properties in *Type=oneshot*) case $properties in *RemainAfterExit=no*) return 1 ;; esac ;; esac
  case $properties in *KillMode=process*) return 0 ;; esac
  ! sed 's,$,/,' "/proc/$$/cgroup" | grep -qF -- "/$unit/"
}

rc_pa_collect_due() {
  local user="$1" unit="$2" due
  rc_pa_select_services "$user" "$unit"
  for due in $rc_pa_due; do rc_pa_all_due="$rc_pa_all_due $rc_pa_prefix$due "; done
}

# Succeeds if systemd will restart a running unit of the selected manager, because it requires one that is due.
rc_pa_follows_restart() {
  local unit="$1" required
  [ -n "$rc_pa_all_due" ] && rc_my_ask is-active -q -- "$unit" || return 1
  for required in $(rc_follow_units "$rc_needed_units" "$unit" rc_my_ask); do
    case $rc_pa_all_due in *" $rc_pa_prefix$required "*) return 0 ;; esac
  done
  return 1
}

rc_pa_validate_if_due() {
  local user="$1" unit="$2" validator="$3" status output problem='still runs replaced files'
  rc_pa_select_services "$user" "$unit"
  if [ -z "$rc_pa_due" ]; then
    rc_pa_follows_restart "$unit" 2>/dev/null || return 0
    problem='keeps a service that it requires from being restarted'
  fi
  "$validator" >"$rc_pa_home/validation" 2>&1
  status=$?
  output=$(rc_tail "$rc_words_kept" 2>/dev/null <"$rc_pa_home/validation" | tail -n 3 | tr '\n' ' ')
  rm -f "$rc_pa_home/validation"
  [ "$status" = 0 ] || rc_fail restart-failed "$unit $problem, because its validate command failed: $output"
}

rc_pa_restart_if_due() {
  local user="$1" unit="$2" due
  rc_pa_select_services "$user" "$unit"
  [ -n "$rc_pa_due" ] || return 0
  for due in $rc_pa_due; do
    printf '%s\n' "$rc_pa_prefix$due" >>"$rc_pa_home/restarted" || rc_fail write-failed || return 1
    sync "$rc_pa_home/restarted" || rc_fail write-failed || return 1
    rc_my_run "$user" restart "$due" ||
      rc_fail restart-failed "$due did not start with the updated files: $(printf '%s\n' "$rc_detail" | tail -n 8 | tr '\n' ' ')" ||
      return 1
    rc_pa_note_survivors "$rc_pa_prefix$due" || rc_fail write-failed || return 1
  done
  # systemd has also restarted the services that depend on these.
  rc_pa_list_stale
}

# Records what a restart left behind, such as the children of a service with KillMode=process, so that no later round repeats it.
rc_pa_note_survivors() {
  local key="$1"
  rc_store stale-after-restart "$(
    grep -s . "$rc_state/stale-after-restart" | rc_key=$key awk '$1 != ENVIRON["rc_key"]'
    rc_pa_list_old_code | cut -d ' ' -f 1,3- | rc_key=$key awk '$1 == ENVIRON["rc_key"]' | sort -u
  )"
}
