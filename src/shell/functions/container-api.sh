# Recreates a container through docker's API, because no command line can state every setting.
rc_ct_replace_text() { printf %s "${1%%"$2"*}$3${1#*"$2"}"; }
rc_ct_read_api_version() {
  rc_ct_said=$(rc_ct version -f '{{.Client.APIVersion}} {{.Client.DefaultAPIVersion}}') || return 1
  rc_ct_api=${rc_ct_said% *} rc_ct_knows=${rc_ct_said#* }
  rc_ct_knows=${rc_ct_knows#1.} rc_ct_late='' rc_ct_mac=''
  [ "$rc_ct_knows" -ge 52 ] || rc_ct_mac=',"MacAddress":{{json .MacAddress}}'
}

rc_ct_post() {
  # The daemon cancels a request whose sender hangs up, so the input stays open until the answer has begun.
  : >"$2.answer" || return 1
  {
    printf 'POST /v%s%s HTTP/1.0\r\nContent-Type: application/json\r\nContent-Length: %s\r\n\r\n' "$rc_ct_api" "$1" "$(wc -c <"$2")"
    cat -- "$2"
    rc_ct_tries=1500
    until [ -s "$2.answer" ] || [ "$rc_ct_tries" = 0 ]; do
      sleep 0.05
      rc_ct_tries=$((rc_ct_tries - 1))
    done
  } | {
    rc_ct system dial-stdio
    echo
  } >>"$2.answer"
  rc_ct_said=$(cat -- "$2.answer")
  rm -f -- "$2.answer"
  case $rc_ct_said in HTTP/1.?' 2'*) return 0 ;; esac
  rc_fail not-replaceable "docker does not make it again: $(printf '%s\n' "$rc_ct_said" | tail -n 1)"
}

# Clients from version 29 on show a MAC address only per network. One that docker derived from the IP address must not be pinned.
rc_ct_keep_mac() {
  [ "$rc_ct_knows" -ge 52 ] && [ -n "$rc_ct_net" ] || return 0
  # shellcheck disable=SC2046 # The address is split into its parts.
  set -- $(rc_ct_ask "$1" "{{with index .NetworkSettings.Networks \"$rc_ct_net\"}}{{json .MacAddress}} {{json .IPAddress}}{{end}}" | tr '".' '  ')
  case $1 in *:*) ;; *) return 0 ;; esac
  [ $# != 5 ] || [ "$1" != "$(printf '02:42:%02x:%02x:%02x:%02x' "$2" "$3" "$4" "$5")" ] || return 0
  rc_ct_end="{\"MacAddress\":\"$1\",${rc_ct_end#?}"
  [ "${rc_ct_api#1.}" -ge 44 ] || [ "$rc_ct_net" != "$rc_ct_first" ] || rc_ct_set="$rc_ct_set,\"MacAddress\":\"$1\""
}

# CONTAINER: reads the container's image and host configuration into variables.
rc_ct_read_host() {
  rc_ct_said=$(rc_ct_ask "$1" '{{$m := print .HostConfig.NetworkMode}}{{println .Image -}}
{{range $k, $v := .HostConfig.PortBindings}}{{json (print $k)}} {{end}}{{println -}}
{{range .HostConfig.Binds}}{{json (index (split . ":") 1)}} {{end}}{{range .HostConfig.Mounts}}{{json .Target}} {{end}}{{println -}}
{{println (json .HostConfig)}}{{println (json .HostConfig.Binds)}}{{println (json .HostConfig.Mounts)}}{{println (json .Config.StopTimeout) -}}
{{with .HostConfig.RestartPolicy}}{{or .Name "no"}}{{if .MaximumRetryCount}}:{{.MaximumRetryCount}}{{end}}{{end}}{{println -}}
{{range $n, $e := .NetworkSettings.Networks}}{{if or (eq $m $n $e.NetworkID) (and (eq $m "default") (eq $n "bridge"))}}{{$n}}{{end}}{{end}}') || return 1
  {
    IFS= read -r rc_ct_image
    IFS= read -r rc_ct_open
    IFS= read -r rc_ct_taken
    IFS= read -r rc_ct_host
    IFS= read -r rc_ct_binds
    IFS= read -r rc_ct_mounts
    IFS= read -r rc_ct_stop
    IFS= read -r rc_ct_restart
    IFS= read -r rc_ct_first
  } <<RC_ALL
$rc_ct_said
RC_ALL
  # The last read fails if its line is empty.
  return 0
}

# CONTAINER DIRECTORY: stores the definition that is in $rc_ct_said.
rc_ct_store_definition() {
  rc_ct_ends='' rc_ct_nets=''
  {
    IFS= read -r rc_ct_set
    read -r rc_ct_as
    rc_ct_host=$(rc_ct_replace_text "$rc_ct_host" "\"Binds\":$rc_ct_binds" "\"Binds\":$rc_ct_as")
    read -r rc_ct_as
    [ -z "$rc_ct_as" ] || rc_ct_host=$(rc_ct_replace_text "$rc_ct_host" "\"Mounts\":$rc_ct_mounts" "\"Mounts\":$rc_ct_as")
    while read -r rc_ct_net rc_ct_end; do
      rc_ct_keep_mac "$1"
      if [ "$rc_ct_net" = "$rc_ct_first" ]; then rc_ct_ends="\"$rc_ct_net\":$rc_ct_end" rc_ct_end=-; fi
      [ -z "$rc_ct_net" ] || rc_ct_nets="$rc_ct_nets$rc_ct_net $rc_ct_end
"
    done
  } <<RC_ALL
$rc_ct_said
RC_ALL
  (
    umask 077
    mkdir -p -- "$2" && printf '%s\n' "$rc_ct_image" "$rc_ct_address" >"$2/image" && echo "$rc_ct_restart" >"$2/restart" && echo "$rc_ct_stop" >"$2/stop" && printf %s "$rc_ct_nets" >"$2/networks" &&
      printf '{%s,"HostConfig":%s,"NetworkingConfig":{"EndpointsConfig":{%s}}}' "$rc_ct_set" "$rc_ct_host" "$rc_ct_ends" >"$2/request"
  )
}

# DIRECTORY NAME IMAGE: creates a container from a stored definition, and connects it to its networks.
rc_ct_create() {
  rc_ct_read_api_version || return 1
  (
    umask 077
    rc_ct_replace_text "$(cat -- "$1/request")" '"Image":"IMAGE"' "\"Image\":\"$3\"" >"$1/body"
  ) && rc_ct_post "/containers/create?name=$2" "$1/body" || return 1
  rc_ct_id=${rc_ct_said#*'"Id":"'}
  rc_ct_id=${rc_ct_id%"${rc_ct_id#????????????}"}
  while read -r rc_ct_net rc_ct_end; do
    [ "$rc_ct_end" != - ] || continue
    printf '{"Container":"%s","EndpointConfig":%s}' "$2" "$rc_ct_end" >"$1/body" && rc_ct_post "/networks/$rc_ct_net/connect" "$1/body" || return 1
  done <"$1/networks"
  rm -f -- "$1/body"
  # Disconnect any network that the old container was created with but had since left.
  ! grep -q ' -$' "$1/networks" || return 0
  for rc_ct_net in $(rc_ct_ask "$2" '{{range $n, $e := .NetworkSettings.Networks}}{{$n}} {{end}}'); do
    grep -q "^$rc_ct_net " "$1/networks" || rc_ct network disconnect "$rc_ct_net" "$2" || return 1
  done
}
