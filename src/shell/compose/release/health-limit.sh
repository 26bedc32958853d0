# CONTAINER...: prints the seconds for which they may start. Unless the stack states its timeout, that is long enough for
# Docker's verdict on their health. The checks add up, because each container may wait for the one before it.
rc_st_health_limit() {
  local template='{{with .Config.Healthcheck}}{{json .StartPeriod}} {{json .Interval}} {{json .Timeout}} {{.Retries}} {{range .Test}}{{printf "%.4q" .}}{{end}}{{end}}'
  if [ $# = 0 ] || [ -n "${rc_st_has_timeout-}" ]; then
    echo "$rc_timeout"
    return
  fi
  rc_ct container inspect -f "$template" "$@" 2>/dev/null | awk -v least="$rc_timeout" '
    function seconds(nanoseconds, otherwise) { return nanoseconds > 0 ? nanoseconds / 1000000000 : otherwise }
    { start_period = seconds($1, 0); interval = seconds($2, 30); timeout = seconds($3, 30); retries = $4 > 0 ? $4 : 3; kind = $5 }
    kind ~ /^"CMD/ { needed += start_period + (retries + 1) * (interval + timeout) }
    END { printf "%.0f\n", (needed > least ? needed : least) }'
}

# Prints the containers among these lines of `rc_st_inspect` that have yet to get a verdict.
rc_st_list_unjudged() { rc_st_containers_awk 'NF && (status != "running" || health == "starting") { print id }'; }
