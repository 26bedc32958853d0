# Prints `VOLUME CONTAINER PROJECT IS_WRITTEN PATH` for each mount of a volume. The project is + for a stack that rollcall has
# deployed, and - for a container that is no service of Compose.
rc_list_volume_mounts() {
  local template volume container project rest
  template='{{$c := .}}{{$l := .Config.Labels}}{{range .Mounts}}{{if eq .Type "volume"}}{{.Name}} {{$c.Name}}{{" " -}}
{{if eq (index $l "com.docker.compose.oneoff") "False"}}{{index $l "com.docker.compose.project"}}{{else}}-{{end}}{{" " -}}
{{and .RW $c.State.Running}} {{.Source}}{{"\n"}}{{end}}{{end}}'

  # A request to the socket would start an engine that someone has stopped.
  systemctl -q is-active docker.service || return 0
  timeout 20 docker ps -aq | xargs -r timeout 20 docker container inspect -f "$template" | while read -r volume container project rest; do
    case $container in '' | /rollcall-drill-*) continue ;; esac
    [ ! -f "$rc_state/stack-$project" ] || project=+
    printf '%s\n' "$volume ${container#/} $project $rest"
  done
}
