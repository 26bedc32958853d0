# Writes the control groups of all running writers to $work/groups, and the units that they depend on to $work/units.
list_groups() {
  local pid unit group
  : >"$work/groups"
  : >"$work/units"
  for pid in $(list_writers | awk '$2 != 0 { print $2 }' | sort -u); do
    sed -n 's/^0:://p' "/proc/$pid/cgroup" 2>/dev/null | sed 's,/init\.scope$,,' >>"$work/groups"
    echo docker.service >"$work/units"
  done
  for unit in $(values_of writer "$own/declared"); do
    group=$(systemctl show -p ControlGroup --value -- "$unit")
    [ -n "$group" ] || continue
    printf '%s\n' "$group" >>"$work/groups"
    echo "$unit" >>"$work/units"
  done
  [ ! -s "$work/units" ] || [ -f /sys/fs/cgroup/cgroup.controllers ] ||
    fail "its writers cannot be stalled, because the node uses version 1 of control groups"
}

# Takes the second pass in a unit of its own. However that ends, and before Docker or the node stops, systemd thaws the writers.
pass_while_stalled() {
  local extent="$1" seconds units
  seconds=$(values_of stall "$home/settings")
  units=$(paste -sd ' ' "$work/units")
  rm -f -- "$work/problem" "$work/snapshot" "$work/output"
  systemd-run --quiet --wait --collect --unit rollcall-backup-stall -p "RuntimeMaxSec=$seconds" -p KillSignal=SIGKILL \
    -p "After=$units" -p "PartOf=$units" -p "ExecStopPost=/bin/sh $home/backup thaw" \
    /bin/sh "$home/backup" stall "$data" "$extent" 8>&- </dev/null
  thaw
  [ ! -s "$work/snapshot" ] || return 0

  # restic prints a line once it has opened the repository.
  if [ ! -s "$work/problem" ] && [ -f "$work/output" ] && [ ! -s "$work/output" ]; then fail_as_cut_off || return; fi
  fail_like_child "the stall ended before the second pass did; if that takes more than $seconds seconds, raise max_stall"
  case $restic_cause in name | unreachable) fail_as_cut_off ;; *) return 1 ;; esac
}

fail_as_cut_off() {
  fail "the repository stopped answering when the writers stalled; if the node reaches it through one of them, such as a VPN, a proxy or a DNS server, give that service a dump, or mark its storage disposable; if it is only slow, raise max_stall"
}

# Moves the writers into a frozen child of their groups. Unlike in a frozen container, a health probe can then start, and waits.
# With `groups`, those are frozen too, and a probe fails.
freeze() {
  local extent="$1" group child
  while IFS= read -r group; do
    group=/sys/fs/cgroup$group
    [ "$group" != /sys/fs/cgroup/ ] && [ -d "$group" ] || continue
    printf '%s\n' "$group" >>"$work/frozen" || fail "$state cannot be written; is its disk full?" || return
    mkdir -p -- "$group/rollcall-stall" || fail "its writers cannot be stalled" || return
    for child in "$group"/*/; do echo 1 >"$child/cgroup.freeze"; done
    move_processes "$group" "$group/rollcall-stall"

    # A container that someone has paused stays so.
    [ "$extent" = groups ] && grep -qx 0 "$group/cgroup.freeze" || continue
    printf '%s\n' "$group" >>"$work/frozen-groups" || fail_to_write || return
    echo 1 >"$group/cgroup.freeze"
  done <"$work/groups"
  [ -f "$work/frozen" ] || return 0
  while IFS= read -r group; do
    while grep -qs '^frozen 0' "$group"/*/cgroup.events; do sleep 0.02; done
  done <"$work/frozen"
}

# A process may fork while its parent is moved.
move_processes() {
  local from="$1" to="$2" pids pid
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    pids=$(cat -- "$from/cgroup.procs" 2>/dev/null)
    [ -n "$pids" ] || return 0
    for pid in $pids; do echo "$pid" >"$to/cgroup.procs"; done 2>/dev/null
  done
}

thaw() {
  local group child
  [ -f "$work/frozen" ] || return 0
  while IFS= read -r group; do
    if [ -d "$group" ] && grep -qsxF -- "$group" "$work/frozen-groups"; then echo 0 >"$group/cgroup.freeze"; fi
    for child in "$group"/*/; do [ ! -d "$child" ] || echo 0 >"$child/cgroup.freeze"; done
  done <"$work/frozen"
  while IFS= read -r group; do
    move_processes "$group/rollcall-stall" "$group"
    rmdir -- "$group/rollcall-stall" 2>/dev/null
  done <"$work/frozen"
  rm -f -- "$work/frozen-groups" "$work/frozen"
}
