# The template names each field, so that no environment, command or output of a health check leaves the node.
# With `.ID`, Docker cannot fall back to untyped JSON, in which a container without a health check lacks that key.
rc_st_state_template='{{$l := .Config.Labels}}container {"name":{{json .Name}},"image":{{json .Config.Image -}}
,"stack":{{json (index $l "com.docker.compose.project")}},"service":{{json (index $l "com.docker.compose.service") -}}
,"oneoff":{{json (index $l "com.docker.compose.oneoff")}},"hash":{{if index $l "com.docker.compose.config-hash"}}true{{else}}false{{end -}}
,"status":{{json .State.Status}},"health":"{{with .State.Health}}{{.Status}}{{end}}","restarts":{{.RestartCount -}}
,"exit":{{.State.ExitCode}},"oom":{{.State.OOMKilled}},"error":{{json .State.Error -}}
,"started":{{json .State.StartedAt}},"finished":{{json .State.FinishedAt}},"id":"{{printf "%.12s" .ID}}"}'

rc_st_print_states() {
  local ids lines
  ids=$(timeout -k 1 15 docker ps -aq) || rc_st_engine=unreachable
  [ -n "$ids" ] || return 0
  lines=$(rc_ct container inspect -f "$rc_st_state_template" $ids) || return
  printf '%s\n' "$lines"
}

{
  rc_st_find_engine
  if [ "$rc_st_engine" = running ]; then
    # A rollout may remove a container between the two calls.
    rc_st_print_states || rc_st_print_states || rc_st_engine=unreachable
  fi
  echo "engine $rc_st_engine"
  date '+now %s'
} </dev/null | while read -r rc_st_state_line; do rc_answer - "$rc_st_state_line"; done
