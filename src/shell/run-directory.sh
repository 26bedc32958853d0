# Empties the previous run's log. A killed run could not do so itself, and a step may have printed a secret there.
rc_forget() {
  local previous="$1" directory="$rc_state/runs/$1" file
  [ ! -s "$directory/log" ] || printf '' >"$directory/log"
  [ "$previous" != "$rc_run" ] || return 0
  for file in "$directory"/step-* "$directory"/check-*; do
    [ ! -e "$file" ] || rm -f -- "$file"
  done
}

# Once there are too many run directories, removes all but the newest.
rc_prune() {
  local most="$1" kept="$2" old
  set -- "$rc_state"/runs/*
  [ $# -gt "$most" ] || return 0
  # shellcheck disable=SC2046 # Run ids contain no spaces.
  set -- $(ls -1t "$rc_state/runs")
  shift "$kept"
  for old; do
    shift
    [ "$old" = "$rc_run" ] || set -- "$@" "$rc_state/runs/$old"
  done
  rm -rf -- "$@"
}

# Moves the steps into a scope of their own if the login has none, as with a VPN's built-in SSH server. Otherwise a step that stops or
# updates that service would be killed with it. OpenSSH's service leaves its sessions alone.
rc_leave_login_service() {
  local pid=''
  [ -d /run/systemd/system ] && rc_is_in_login_service || return 0
  read -r pid _ </proc/self/stat
  timeout 10 busctl -q --allow-interactive-authorization=no call org.freedesktop.systemd1 /org/freedesktop/systemd1 \
    org.freedesktop.systemd1.Manager StartTransientUnit 'ssa(sv)a(sa(sv))' \
    "rollcall-$pid.scope" fail 1 PIDs au 1 "$pid" 0 || return 0
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    rc_is_in_login_service || return 0
    sleep 0.2
  done
}

rc_is_in_login_service() {
  local line
  [ -r /proc/self/cgroup ] || return 1
  while IFS= read -r line; do
    case $line in
      */ssh.service | */sshd.service) ;;
      0::*.service | *:name=systemd:*.service) return 0 ;;
    esac
  done </proc/self/cgroup
  return 1
}

# Creates this run's directory and marks the node as busy.
rc_begin_run() {
  local previous=''
  rc_home=$rc_state/runs/$rc_run rc_failed='' rc_lost='' rc_done=' '
  rc_folders='' rc_disks='' rc_known_disks='' rc_begun=/dev/null
  [ -d "$rc_home" ] || mkdir -p -- "$rc_home"
  rc_outcome=$rc_home/outcome rc_log=$rc_home/log
  umask 077
  printf '' >"$rc_outcome"
  printf '' >"$rc_log"
  umask 022
  printf '%s\n' "$rc_run" >"$rc_state/at-work"
  rc_record "run $rc_epoch $rc_run"
  if { read -r previous <"$rc_state/last"; } 2>/dev/null; then rc_forget "$previous"; fi
  [ "$previous" != "$rc_run" ] || return 0
  printf '%s\n' "$rc_run" >"$rc_state/last.new" || return
  mv -f -- "$rc_state/last.new" "$rc_state/last"
}
