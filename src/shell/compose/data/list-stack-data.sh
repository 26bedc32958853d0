# Prints `STACK mount SERVICE TARGET SOURCE` for the writable mounts of all projects. Targets are URL-encoded.
rc_st_list_mounts() {
  local template='{{$l := .Config.Labels}}{{range .Mounts}}{{if .RW}}{{index $l "com.docker.compose.project"}} mount{{" " -}}
{{index $l "com.docker.compose.service"}} {{urlquery .Destination}} {{or .Name .Source "-"}}{{"\n"}}{{end}}{{end}}'
  timeout 20 docker ps -aq --filter label=com.docker.compose.project | xargs -r timeout 20 docker container inspect -f "$template"
}

# Reads those lines, and prints `path DIRECTORY`, `service NAME IMAGE` and `mount SERVICE TARGET SOURCE` for a recorded stack.
# The record adds the storage of containers that someone has removed.
rc_st_list_data() {
  local stack="$1"
  {
    sed -n "s/^$stack //p"
    sed -n '/^path /p; s/^\(service [^ ]*\) [^ ]* [^ ]* \([^ ]*\) .*/\1 \2/p; s/^storage \([^ ]* [^ ]*\) [^ ]*/mount \1/p' "$rc_state/stack-$stack"
  } | sort -u
}
