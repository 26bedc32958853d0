# shellcheck shell=sh
# STACK LINES SINCE FOLLOW SERVICE...: prints the logs of a stack's containers.
rc_stack_name=$1 rc_lines=$2 rc_since=$3 rc_follow=$4
shift 4
rc_compose() { docker-compose "$@"; }
if docker compose version >/dev/null 2>&1; then rc_compose() { docker compose "$@"; }; fi
while
  rc_compose --ansi never -p "$rc_stack_name" logs --timestamps --tail "$rc_lines" ${rc_since:+--since "$rc_since"} ${rc_follow:+--follow} "$@" || exit
  [ -n "$rc_follow" ]
do
  # Compose stops following when no container runs, as during a release.
  rc_lines=all rc_since=$(date +%s.%N)
  sleep 2
done
