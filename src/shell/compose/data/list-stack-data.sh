# Prints `path DIRECTORY`, `service NAME IMAGE` and `mount SERVICE TARGET SOURCE` for a recorded stack. Targets are URL-encoded.
# The record adds the storage of containers that someone has removed.
rc_st_list_data() {
  local stack="$1" template
  template='{{$service := index .Config.Labels "com.docker.compose.service"}}{{range .Mounts}}{{if .RW -}}
mount {{$service}} {{urlquery .Destination}} {{or .Name .Source "-"}}{{"\n"}}{{end}}{{end}}'
  {
    sed -n '/^path /p; s/^\(service [^ ]*\) [^ ]* [^ ]* \([^ ]*\) .*/\1 \2/p; s/^storage \([^ ]* [^ ]*\) [^ ]*/mount \1/p' "$rc_state/stack-$stack"
    timeout 20 docker ps -aq --filter "label=com.docker.compose.project=$stack" | xargs -r timeout 20 docker container inspect -f "$template"
  } 2>/dev/null | sort -u
}
