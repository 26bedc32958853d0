# Empties the previous run's log. A killed run could not do so itself, and a step may have printed a secret there.
rc_forget() {
  rc_old=''
  { read -r rc_old <"$rc_state/last"; } 2>/dev/null || return 0
  [ ! -s "$rc_state/runs/$rc_old/log" ] || printf '' >"$rc_state/runs/$rc_old/log"
}

# MOST KEPT: once there are more than MOST run directories, removes all but the newest KEPT.
rc_prune() {
  rc_most_runs=$1 rc_kept_runs=$2
  set -- "$rc_state"/runs/*
  [ $# -gt "$rc_most_runs" ] || return 0
  # shellcheck disable=SC2046 # Run ids contain no spaces.
  set -- $(ls -1t "$rc_state/runs")
  shift "$rc_kept_runs"
  for rc_old; do
    shift
    [ "$rc_old" = "$rc_run" ] || set -- "$@" "$rc_state/runs/$rc_old"
  done
  rm -rf -- "$@"
}

# Creates this run's directory and marks the node as busy.
rc_begin_run() {
  rc_home=$rc_state/runs/$rc_run rc_failed='' rc_lost='' rc_done=' ' rc_folders='' rc_disks='' rc_known_disks='' rc_begun=/dev/null
  [ -d "$rc_home" ] || mkdir -p -- "$rc_home"
  rc_outcome=$rc_home/outcome rc_log=$rc_home/log
  umask 077
  printf '' >"$rc_outcome"
  printf '' >"$rc_log"
  umask 022
  printf '%s\n' "$rc_run" >"$rc_state/at-work"
  rc_record "run $rc_epoch $rc_run"
  rc_forget
  [ "$rc_old" = "$rc_run" ] || { printf '%s\n' "$rc_run" >"$rc_state/last.new" && mv -f -- "$rc_state/last.new" "$rc_state/last"; }
}
