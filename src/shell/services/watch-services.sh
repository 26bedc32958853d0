# shellcheck shell=sh disable=SC2154,SC2034,SC2046
# The health wait. `rc_list_services` sets rc_list to `ID SERVICE STATE INVOCATION CRASHES PROGRAM` for each unit and container.
# STATE is up, warming, restarting, failed, ended, exited (an init script without a daemon) or -.
# rc_watched has the lines `SERVICE own|other RESTARTS_BEFORE`, with - for a service that did not run steadily.
# rc_is_staying is set once the services have started, and only the end of a process matters.
# rc_culprit is set to the service whose failure ends the wait.
rc_begin_watch() {
  rc_seen_exits='' rc_is_staying=''
  rc_list_services
  rc_first_list=$rc_list rc_verdict='' rc_culprit='' rc_started='' rc_recovered='' rc_last_woken=0 rc_is_suspicious=''
  rc_read_centiseconds
  rc_watch_began=$rc_centiseconds
  rc_note_running
}

# On a system without this clock, only the pauses count.
rc_read_centiseconds() {
  local uptime=0.00 seconds hundredths
  { read -r uptime _ </proc/uptime; } 2>/dev/null
  seconds=${uptime%.*}
  # A leading zero would make the number octal.
  hundredths=1${uptime#*.}
  rc_centiseconds=$((seconds * 100 + hundredths - 100))
  if [ "$rc_centiseconds" -lt "$rc_last_woken" ]; then rc_centiseconds=$rc_last_woken; fi
}

# Lists the running invocations in rc_ran, and sets rc_started if one is new, or if an own service may still start.
# rc_recovered gets the own services among the new ones that have crashed.
# rc_is_restart_due is set if an own service may still start.
rc_note_running() {
  local service state invocation restarts
  rc_ran=' ' rc_recovered='' rc_is_restart_due=''
  while read -r _ service state invocation restarts _; do
    case "$state $rc_is_patient $rc_watched" in 'restarting 1'*[[:space:]]"$service own "*) rc_started=yes rc_is_restart_due=yes ;; esac
    case $state in up | warming) rc_ran="$rc_ran$invocation " ;; *) continue ;; esac
    [ "$service" != - ] || continue
    case " $rc_ran_before " in *" $invocation "*) continue ;; esac
    rc_started=yes
    case "$restarts $rc_watched" in '0 '*) ;; *[[:space:]]"$service own "*) rc_recovered="$rc_recovered $service" ;; esac
  done <<RC_ALL
$rc_list
RC_ALL
}

# [PREVIOUS_LIST]: lists the services again. rc_verdict becomes `hopeless`, or `crashed` if an own service is crashing, or
# `waiting` if that one may be waiting for something. rc_suspect names the service. rc_is_suspicious stays set once an own
# service that ran steadily has crashed.
rc_look() {
  local previous="${1-$rc_list}"
  rc_list_services
  [ -n "$rc_watched" ] || return 0
  rc_read_centiseconds
  set -- $(printf '%s\n' "$rc_watched" - "$rc_first_list" - "$previous" - "$rc_list" | awk \
    -v known=" $rc_ran_before " -v is_patient="$rc_is_patient" -v most_crashes="$rc_most_crashes" \
    -v has_had_time=$((rc_centiseconds - rc_watch_began >= rc_least_centiseconds)) '
    # Containers of one image rarely wait for each other.
    function may_wait(program, other) { for (other in started) if (other != program) return 1; return is_patient }
    $0 == "-" { part++; next }
    NF == 0 { next }
    part == 0 { owner[$1] = $2; if ($3 != "-") before[$1] = $3; next }
    { id = $1; service = $2; state = $3; invocation = $4; restarts = $5; program = $6; was_steady = service in before }
    part == 1 { first[id] = state; base[id] = was_steady && before[service] < restarts ? before[service] : restarts; next }
    { crashes = restarts - base[id] + (state == "restarting") }
    part == 2 { earlier[id] = crashes; next }
    crashes <= 0 && state ~ /^(up|warming)$/ && service != "-" && !index(known, " " invocation " ") { started[program] }
    service in owner {
      is_own = owner[service] == "own"
      has_run = first[id] ~ /^(up|warming|restarting)$/ || (was_steady && id == service)
      has_ended = (state == "ended" && has_run) || (state == "exited" && was_steady)
      if (state == "failed" || (is_own && has_ended)) ended = service
      if (state != "restarting" && crashes <= earlier[id]) next
      if (was_steady && crashes >= most_crashes && has_had_time) { looping = service; looping_program = program }
      if (is_own) { crashed = service; crashed_program = program }
    }
    END {
      if (ended != "") print "hopeless", ended
      else if (looping != "" && !may_wait(looping_program)) print "hopeless", looping
      else if (crashed != "") print may_wait(crashed_program) ? "waiting" : "crashed", crashed
    }')
  rc_verdict=${1-} rc_suspect=${2-}
  [ "$rc_verdict" != hopeless ] || rc_culprit=$rc_suspect
  case "$rc_verdict $rc_watched" in crashed*[[:space:]]"$rc_suspect own "[0-9]*) rc_is_suspicious=yes ;; esac
}

# Pauses between two attempts. It fails after the deadline, and if no attempt can help any more. The site of a
# crashing service is down, so that one is checked during the pause too, from the earliest time at which it can fail.
rc_may_retry() {
  local deadline="$1" previous="$rc_list" interval=0 end next
  [ -z "$rc_culprit" ] && [ "$(date +%s)" -lt "$deadline" ] || return 1
  rc_read_centiseconds
  end=$((rc_centiseconds + 100))
  while :; do
    next=$((rc_watch_began + rc_least_centiseconds))
    [ "$next" -gt "$rc_centiseconds" ] || next=$((rc_centiseconds + interval))
    interval=25
    [ -n "$rc_is_suspicious" ] && [ "$next" -lt "$end" ] || next=$end
    rc_sleep $((next - rc_centiseconds))
    rc_look "$previous"
    [ -z "$rc_culprit" ] || return 1
    rc_read_centiseconds
    [ "$rc_centiseconds" -lt "$end" ] || return 0
  done
}

# Waits while the services keep their processes. A crash starts the wait again only if the service is still starting:
# if it has not been calm yet, or within the first `patience` of a role that has no check to tell.
rc_stay_up() {
  local length="$1" patience="$2" is_starting="$rc_verdict" end left
  rc_is_staying=yes
  rc_start_staying "$length"
  end=$rc_centiseconds
  # The process that has to last may start before the first look.
  is_starting=${is_starting:-$rc_is_restart_due}
  while rc_read_centiseconds && [ "$rc_centiseconds" -lt "$end" ]; do
    left=$((end - rc_centiseconds))
    if [ -z "$rc_watched" ] || { [ "$left" -le 100 ] && [ "$patience$is_starting" = 0 ]; }; then
      rc_sleep "$left"
      return 0
    fi
    rc_sleep $((left < 100 ? left : 100))
    rc_look
    case $rc_verdict in
      '')
        [ -n "$is_starting" ] || continue
        is_starting=''
        rc_start_staying "$length"
        end=$rc_centiseconds
        ;;
      waiting)
        [ $((rc_centiseconds - rc_watch_began)) -lt "$patience" ] || rc_has_time_to_start "$is_starting" || break
        is_starting=yes end=$((rc_centiseconds + 200))
        ;;
      *) break ;;
    esac
  done
  [ -z "$rc_verdict" ] || rc_culprit=$rc_suspect
}

rc_has_time_to_start() {
  local is_starting="$1"
  [ -n "$is_starting" ] && [ "$(date +%s)" -lt "$rc_deadline" ]
}

# Notes what runs, and sets rc_centiseconds to the end of the wait. A service that has crashed must last a little longer.
rc_start_staying() {
  local length="$1"
  rc_note_running
  [ -z "$rc_recovered" ] || [ "$length" -ge "$rc_least_centiseconds" ] || length=$rc_least_centiseconds
  rc_read_centiseconds
  rc_centiseconds=$((rc_centiseconds + length))
}

# POSIX does not require fractions of a second.
rc_sleep() {
  local centiseconds="$1"
  rc_read_centiseconds
  rc_last_woken=$((rc_centiseconds + centiseconds))
  sleep "$((centiseconds / 100)).$((centiseconds / 10 % 10))$((centiseconds % 10))" || sleep $((centiseconds / 100 + 1))
}
