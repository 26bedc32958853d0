# Finds the services, mounts and containers that a patch or a reboot has taken down, whether or not a role declares them.

# Runs an awk program for each unit that the input names, with its properties in unit[NAME].
rc_describe_units() {
  local program="$1"
  grep -v -e / -e '^$' | xargs -r -d '\n' timeout 20 systemctl show -p Id,LoadState,ActiveState,SubState,UnitFileState,TriggeredBy,Type,FragmentPath \
    -p RemainAfterExit,DropInPaths,Requires,BindsTo,PartOf,WantedBy,RequiredBy,Where,NRestarts,ConditionTimestampMonotonic,ActiveEnterTimestampMonotonic -- |
    awk -v RS= -F '\n' -v uptime="$(cut -d ' ' -f 1 /proc/uptime)" -v stable=5 '{
      split("", unit)
      for (at = 1; at <= NF; at++) unit[substr($at, 1, index($at, "=") - 1)] = substr($at, index($at, "=") + 1)
      is_mount = unit["Id"] ~ /\.mount$/
      age = uptime - unit["ActiveEnterTimestampMonotonic"] / 1000000
      is_young = unit["SubState"] == "running" && age > -1 && age < stable
      is_looping = unit["SubState"] ~ /^auto-restart/ || (is_young && unit["NRestarts"] > 0)
      '"$program"'
    }'
}

# Prints the services, timers, sockets, mounts and containers that are meant to stay. They include oneshot services that remain active, such
# as wg-quick. Logins, engines, Pacemaker and automounts manage their own units, and cloud-init may be switched off after a first boot.
rc_list_running_units() {
  [ -d /run/systemd/system ] || return 0
  timeout 20 systemctl list-units --plain --no-legend --type=service,mount,timer,socket,path --state=running,exited,mounted,waiting,listening |
    cut -d ' ' -f 1 | rc_describe_units '
    if (is_looping || unit["DropInPaths"] ~ /pacemaker/ || unit["Id"] ~ /^cloud-init/) next
    if (unit["SubState"] == "exited" && (unit["Type"] != "oneshot" || unit["Id"] ~ /^(systemd-|cloud-)|wait-online/)) next
    if (!is_mount) {
      is_local = unit["FragmentPath"] ~ /^\/etc\//
      if ((is_local || unit["UnitFileState"] ~ /^(enabled|generated|disabled|linked)/) && unit["Id"] !~ /getty/) print unit["Id"]
    } else if (unit["TriggeredBy"] == "" && unit["Type"] !~ /^(squashfs|nsfs|fuse\.(portal|gvfsd-fuse))$/ && unit["Where"] !~ /\/(merged|rootfs|shm)$/ &&
      unit["Where"] !~ /^\/($|(dev|proc|run|sys|snap|tmp|var\/snap|var\/lib\/(docker|containerd|containers|kubelet|lx[cd]|lxcfs|incus|nfs))(\/|$))/)
      print unit["Id"]'
  rc_describe_running_containers | cut -d ' ' -f 2
}

# Waits until the services of its input that started after this uptime have run for a few seconds, in which they may still crash.
rc_await_young_units() {
  local since="$1"
  sleep "$(rc_describe_units 'if (is_young && uptime - age > '"$since"') print int(stable - age) + 1' | sort -n | tail -n 1 | grep . || echo 0)"
}

# Prints "STATE UNIT FILE" for each unit of its input that is down, except those that start on demand and may exit when they are idle.
# STATE is "manual" if no boot starts the unit. Otherwise it is "failed", "stopped", or "dependent" for a stopped service that requires
# another, or is a part of one.
rc_list_down_units() {
  local units is_looping state unit file
  units=$(cat)
  printf '%s\n' "$units" | rc_describe_units '
    # The service of an init script stays active when its daemon has died.
    has_failed = unit["ActiveState"] == "failed" || is_looping || (unit["SubState"] == "exited" && unit["Type"] == "forking")
    # A oneshot service that systemd has considered may have nothing to do, as after a first boot.
    if (!has_failed && unit["Type"] == "oneshot" && unit["ConditionTimestampMonotonic"] > 0) next
    if (!has_failed && (unit["ActiveState"] != "inactive" || unit["TriggeredBy"] != "" || unit["Type"] == "dbus")) next
    if (unit["LoadState"] != "loaded") state = "manual"
    else if (is_mount ? unit["WantedBy"] unit["RequiredBy"] == "" : unit["UnitFileState"] !~ /^(enabled|generated)/) state = "manual"
    else if (has_failed) state = "failed"
    else state = unit["Requires"] unit["BindsTo"] unit["PartOf"] ~ /\.service/ ? "dependent" : "stopped"
    print is_looping + 0, state, unit["Id"], unit["FragmentPath"]' | while read -r is_looping state unit file; do
    [ "$is_looping" = 1 ] && [ "$(rc_judge_unit_exit systemctl "$unit")" = intended ] || echo "$state $unit $file"
  done
  printf '%s\n' "$units" | rc_list_down_containers
}

# Prints the end of a unit's own output, and then systemd's warnings about it. In one list, the notices of a restart loop would push
# out the cause. Long lines are left out, because a part of a secret would not be redacted.
rc_print_unit_log() {
  local unit="$1"
  case $unit in
    */*) rc_print_container_log "$unit" ;;
    *)
      timeout 20 journalctl -q -b --no-pager -o cat -n 4 "_SYSTEMD_UNIT=$unit"
      timeout 20 journalctl -q -b --no-pager -o cat -n 2 -p warning "UNIT=$unit"
      ;;
  esac 2>/dev/null | awk 'length($0) <= 400 && !seen[$0]++'
}

# Succeeds if this rollout has rebooted the node, and prints the units that ran before.
rc_list_units_before_reboot() {
  local rollout="$1" recorded boot
  { read -r recorded boot && [ "$recorded" = "$rollout" ] &&
    [ "$boot" != "$(cat /proc/sys/kernel/random/boot_id)" ] && cat; } 2>/dev/null <"$rc_state/before-reboot"
}

# Records the units that must be back after a reboot. They include those that ran before a patch which left its check to the
# reboot, and those that an earlier reboot of the same rollout lost.
rc_expect_units() {
  local rollout="$1"
  rc_store before-reboot "$(
    echo "$rollout $(cat /proc/sys/kernel/random/boot_id)"
    {
      rc_list_running_units
      { cat "$rc_state/before-patch" 2>/dev/null; rc_list_units_before_reboot "$rollout"; } | rc_list_down_units | awk '$1 != "manual" { print $2 }'
    } | sort -u
  )" && rm -f "$rc_state/before-patch"
}
