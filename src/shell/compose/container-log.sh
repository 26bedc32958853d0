# shellcheck shell=sh
# STACK SERVICE REPLICA LINES SINCE FOLLOW: prints the log of one container of a stack.
# `compose logs --follow` is not used, because it can miss a container that replaces another.
rc_stack_name=$1 rc_service=$2 rc_replica=$3 rc_lines=$4 rc_since=$5 rc_follow=$6
rc_label=label=com.docker.compose
while :; do
  rc_container=$(docker ps -q --last 1 --filter "$rc_label.project=$rc_stack_name" \
    --filter "$rc_label.service=$rc_service" --filter "$rc_label.container-number=$rc_replica" \
    --filter "$rc_label.oneoff=False") || exit
  if [ -n "$rc_container" ] &&
    ! docker logs --timestamps --tail "$rc_lines" ${rc_since:+--since "$rc_since"} ${rc_follow:+--follow} "$rc_container"; then
    # A container that is being removed has no log, which is no error.
    case $(docker inspect --format '{{.State.Status}}' "$rc_container" 2>/dev/null) in "" | removing) ;; *) exit 1 ;; esac
  fi
  [ -n "$rc_follow" ] || exit 0
  rc_lines=all rc_since=$(date +%s.%N)
  sleep 2
done
