# Describes the container $name. rc_match_image sets $found to the declared image that it runs, if any.
echo current
rc_state=${STATE%/undo/*}
command -v docker >/dev/null || {
  echo none - -
  exit
}

rc_ct_look "$name" 2>/dev/null || {
  echo silent - -
  exit
}
if [ -z "$rc_ct_own" ]; then
  if [ -n "$rc_ct_bak" ] && grep -qsx "$rc_ct_bak" "$rc_state"/upgrade-backup/*/*/container/id; then echo swapped - -; else echo none - -; fi
  exit
fi
if [ -n "$rc_ct_bak" ] && [ "$(rc_ct_ask "$rc_ct_bak" '{{.State.Running}}')" = true ]; then
  echo doubled - -
  exit
fi
said=$(rc_ct_ask "$name" '{{if and .State.Restarting (ne (print .State.ExitCode) "0")}}crashing{{else}}{{.State.Status}}{{end}} {{.Image}} {{json .Config.StopTimeout}}
{{with index .Config.Labels "com.docker.compose.project.config_files"}}declared in {{.}}: write the new image there too{{end}}
{{with .HostConfig}}{{if .PublishAllPorts}}its ports get other numbers on the host{{else}}{{range $port, $to := .PortBindings}}{{range $to}}{{if or (eq .HostPort "") (eq .HostPort "0") -}}
port {{$port}} gets another number on the host{{println}}{{end}}{{end}}{{end}}{{end}}{{end}}')
set -- ${said%%
*}
image=$2 found=-
rc_match_image
echo "$1 $found $3"
if [ "$found" != - ]; then
  echo "$said" | grep '^declared in '
  for made in $(grep -lsx "$rc_ct_own" "$rc_state"/upgrade-backup/*/forward/container/made); do
    [ ! -e "${made%/*}/files.tar" ] || echo "the old container's files outside of its volumes are in ${made%/*}/files.tar"
  done
  lost=''
  [ -z "$rc_ct_bak" ] || lost=$(rc_ct_lost "$rc_ct_bak")
  [ -z "$lost" ] || echo "$name.bak is kept for the files that it has outside of its volumes: $lost"
  exit
fi
[ "$image_count" != 0 ] || exit 0
rc_ct_obstacles "$name"
echo "${said#*
}"
lost=$(rc_ct_lost "$name")
[ -z "$lost" ] || echo "files outside of its volumes stay behind: $lost"
