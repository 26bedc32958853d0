/** Inside a template in single quotes: what the old image says by itself, to be compared with `eq`. */
const BROUGHT = `"" '"$rc_ct_brought"'`;

const isOwn = (text: string) => `not (eq (print ${text}) ${BROUGHT})`;

const scalar = (name: string) => `{{if ${isOwn(`"${name} " .${name}`)}}},"${name}":{{json .${name}}}{{end -}}`;

/** Builds `,"FIELD":{…}` of those entries that people have added; `keep`: another reason to keep one. */
const entries = (field: string, text: string, value: string, keep = "") => {
  const test = keep === "" ? isOwn(text) : `or (${isOwn(text)}) (${keep})`;
  return `{{$s = ""}}{{range $k, $v := .${field}}}{{if ${test}}}{{$s = print $s "," (json $k) ":" ${value}}}{{end}}{{end -}}
{{if $s}},"${field}":{ {{- slice $s 1}}}{{end -}}`;
};

const HEALTH = ["Test", "Interval", "Timeout", "StartPeriod", "Retries"];
const broughtHealth = (name: string) => `{{json (print "${name} " (json .${name}))}} `;
const ownHealth = (name: string) =>
  `{{if ${isOwn(`"${name} " (json .${name})`)}}}{{$s = print $s ",\\"${name}\\":" (json .${name})}}{{end}}`;

/**
 * `rc_ct_define CONTAINER FOLDER`: what makes the same container again. `request`; `networks`, a line for each with what people asked for there,
 * which is `-` where the request has it; `image`, its id and an address; `restart`, its policy; `stop`, its time-out. `rc_ct_create FOLDER NAME IMAGE`
 * makes it from that image and sets `rc_ct_id`. The files hold the container's secrets and never leave the node.
 *
 * Docker tells what people set and what the image brought in one breath. What is equal in the old image is left to the new one, all else is asked
 * for again. Volumes without a name are asked for by the one that they have: else the data would stay behind. Templates see the fields that
 * the docker program knows: one that it does not know makes it print something else, so that newer ones are named only where its version
 * has them. Daemons before API 1.44 take one network with the request; the others are joined before the start.
 */
export const DEFINITION_FUNCTIONS = `rc_ct_swapped() { printf %s "\${1%%"$2"*}$3\${1#*"$2"}"; }
rc_ct_speaks() {
rc_ct_said=$(rc_ct version -f '{{.Client.APIVersion}} {{.Client.DefaultAPIVersion}}') || return 1
rc_ct_api=\${rc_ct_said% *} rc_ct_knows=\${rc_ct_said#* }
rc_ct_knows=\${rc_ct_knows#1.} rc_ct_late='' rc_ct_mac=''
[ "$rc_ct_knows" -ge 52 ] || rc_ct_mac=',"MacAddress":{{json .MacAddress}}'
}
rc_ct_post() {
# The daemon cancels a request whose sender hangs up, so the input stays open until the answer has begun.
: >"$2.answer" || return 1
{
printf 'POST /v%s%s HTTP/1.0\\r\\nContent-Type: application/json\\r\\nContent-Length: %s\\r\\n\\r\\n' "$rc_ct_api" "$1" "$(wc -c <"$2")"
cat -- "$2"
rc_ct_tries=1500
until [ -s "$2.answer" ] || [ "$rc_ct_tries" = 0 ]; do sleep 0.05; rc_ct_tries=$((rc_ct_tries - 1)); done
} | { rc_ct system dial-stdio; echo; } >>"$2.answer"
rc_ct_said=$(cat -- "$2.answer")
rm -f -- "$2.answer"
case $rc_ct_said in HTTP/1.?' 2'*) return 0 ;; esac
rc_fail not-replaceable "docker does not make it again: $(printf '%s\\n' "$rc_ct_said" | tail -n 1)"
}
# Clients from version 29 on show a MAC address only per network. One that docker derived from the IP address must not be pinned.
rc_ct_keep_mac() {
[ "$rc_ct_knows" -ge 52 ] && [ -n "$rc_ct_net" ] || return 0
set -- $(rc_ct_ask "$1" "{{with index .NetworkSettings.Networks \\"$rc_ct_net\\"}}{{json .MacAddress}} {{json .IPAddress}}{{end}}" | tr '".' '  ')
case $1 in *:*) ;; *) return 0 ;; esac
[ $# != 5 ] || [ "$1" != "$(printf '02:42:%02x:%02x:%02x:%02x' "$2" "$3" "$4" "$5")" ] || return 0
rc_ct_end="{\\"MacAddress\\":\\"$1\\",\${rc_ct_end#?}"
[ "\${rc_ct_api#1.}" -ge 44 ] || [ "$rc_ct_net" != "$rc_ct_first" ] || rc_ct_set="$rc_ct_set,\\"MacAddress\\":\\"$1\\""
}
rc_ct_define() {
rc_ct_speaks || return 1
rc_ct_said=$(rc_ct_ask "$1" '{{$m := print .HostConfig.NetworkMode}}{{println .Image -}}
{{range $k, $v := .HostConfig.PortBindings}}{{json (print $k)}} {{end}}{{println -}}
{{range .HostConfig.Binds}}{{json (index (split . ":") 1)}} {{end}}{{range .HostConfig.Mounts}}{{json .Target}} {{end}}{{println -}}
{{println (json .HostConfig)}}{{println (json .HostConfig.Binds)}}{{println (json .HostConfig.Mounts)}}{{println (json .Config.StopTimeout) -}}
{{with .HostConfig.RestartPolicy}}{{or .Name "no"}}{{if .MaximumRetryCount}}:{{.MaximumRetryCount}}{{end}}{{end}}{{println -}}
{{range $n, $e := .NetworkSettings.Networks}}{{if or (eq $m $n $e.NetworkID) (and (eq $m "default") (eq $n "bridge"))}}{{$n}}{{end}}{{end}}') || return 1
{
for rc_ct_line in image open taken host binds mounts stop restart first; do IFS= read -r "rc_ct_$rc_ct_line"; done
} <<RC_ALL
$rc_ct_said
RC_ALL
[ "$rc_ct_knows" -lt 44 ] || rc_ct_late='${broughtHealth("StartInterval")}'
rc_ct_brought=$(rc_ct image inspect -f '{{range $i, $at := .RepoDigests}}{{if eq $i 0}}{{$at}}{{end}}{{end}}{{println}}{{with .Config}}{{range .Env}}{{json (print "Env " .)}} {{end -}}
{{range $k, $v := .Labels}}{{json (print "Label " $k "=" $v)}} {{end}}{{range $k, $v := .ExposedPorts}}{{json (print "Port " $k)}} {{end -}}
{{range $k, $v := .Volumes}}{{json (print "Volume " $k)}} {{end}}{{with .Healthcheck}}${HEALTH.map(broughtHealth).join("")}'"$rc_ct_late"'{{end -}}
{{json (print "User " .User)}} {{json (print "WorkingDir " .WorkingDir)}} {{json (print "StopSignal " .StopSignal)}} {{json (print "Entrypoint " (json .Entrypoint)) -}}
{{" "}}{{json (print "Cmd " (json .Cmd))}}{{end}}' "$rc_ct_image") || return 1
rc_ct_address=\${rc_ct_brought%%
*} rc_ct_brought=\${rc_ct_brought#*
}
[ "$rc_ct_knows" -lt 44 ] || rc_ct_late='${ownHealth("StartInterval")}'
rc_ct_said=$(rc_ct_ask "$1" '{{$id := slice .ID 0 12}}{{$host := .HostConfig}}{{$s := ""}}{{with .Config}}"Image":"IMAGE","Domainname":{{json .Domainname}},"Tty":{{.Tty -}}
,"OpenStdin":{{.OpenStdin}},"StdinOnce":{{.StdinOnce}},"AttachStdin":{{.AttachStdin}},"AttachStdout":{{.AttachStdout}},"AttachStderr":{{.AttachStderr -}}
,"NetworkDisabled":{{.NetworkDisabled}},"StopTimeout":{{json .StopTimeout}}'"$rc_ct_mac"'{{/* an unset host name is shown as the short id */ -}}
{{if not (or (eq .Hostname $id) $host.UTSMode.IsHost $host.NetworkMode.IsHost $host.NetworkMode.IsContainer)}},"Hostname":{{json .Hostname}}{{end -}}
${["User", "WorkingDir", "StopSignal"].map(scalar).join("\n")}
{{range .Env}}{{if ${isOwn('"Env " .')}}}{{$s = print $s "," (json .)}}{{end}}{{end}}{{if $s}},"Env":[{{slice $s 1}}]{{end -}}
${entries("Labels", '"Label " $k "=" $v', "(json $v)")}
${entries("ExposedPorts", '"Port " $k', '"{}"', `eq (print $k) "" '"$rc_ct_open"'`)}
${entries("Volumes", '"Volume " $k', '"{}"')}
{{$s = ""}}{{with .Healthcheck}}${HEALTH.map(ownHealth).join("")}'"$rc_ct_late"'{{end}}{{if $s}},"Healthcheck":{ {{- slice $s 1}}}{{end -}}
{{/* an entry point of its own drops the command of the image, so that both belong together */ -}}
{{$e := eq (print "Entrypoint " (json .Entrypoint)) ${BROUGHT}}}{{$c := eq (print "Cmd " (json .Cmd)) ${BROUGHT} -}}
{{if and $e (or $c .Cmd)}}{{if not $c}},"Cmd":{{json .Cmd}}{{end}}{{else}},"Cmd":{{json .Cmd -}}
,"Entrypoint":{{if .Entrypoint}}{{json .Entrypoint}}{{else}}[""]{{end}}{{end}}{{end}}{{println -}}
{{$all := .Mounts}}{{$s = ""}}{{range .HostConfig.Binds}}{{$s = print $s "," (json .)}}{{end -}}
{{range .Mounts}}{{if and (eq .Type "volume") (eq (len .Name) 64) (not (eq .Destination "" '"$rc_ct_taken"'))}}{{$ro := ""}}{{if not .RW}}{{$ro = ":ro"}}{{end -}}
{{$s = print $s "," (json (print .Name ":" .Destination $ro))}}{{end}}{{end}}{{if $s}}[{{slice $s 1}}]{{else}}null{{end}}{{println -}}
{{$s = ""}}{{range $m := .HostConfig.Mounts}}{{$t := json $m}}{{if and (eq $m.Type "volume") (not $m.Source) -}}
{{range $all}}{{if eq .Destination $m.Target}}{{$t = print "{\\"Type\\":\\"volume\\",\\"Source\\":" (json .Name) (slice $t 16)}}{{end}}{{end}}{{end -}}
{{$s = print $s "," $t}}{{end}}{{if $s}}[{{slice $s 1}}]{{end}}{{println -}}
{{range $n, $e := .NetworkSettings.Networks}}{{$s = ""}}{{$n}} {"IPAMConfig":{{json .IPAMConfig}},"Links":{{json .Links}},"DriverOpts":{{json .DriverOpts -}}
{{range .Aliases}}{{if ne . $id}}{{$s = print $s "," (json .)}}{{end}}{{end}}{{if $s}},"Aliases":[{{slice $s 1}}]{{end}}}{{println}}{{end}}') || return 1
rc_ct_ends='' rc_ct_nets=''
{
IFS= read -r rc_ct_set
read -r rc_ct_as
rc_ct_host=$(rc_ct_swapped "$rc_ct_host" "\\"Binds\\":$rc_ct_binds" "\\"Binds\\":$rc_ct_as")
read -r rc_ct_as
[ -z "$rc_ct_as" ] || rc_ct_host=$(rc_ct_swapped "$rc_ct_host" "\\"Mounts\\":$rc_ct_mounts" "\\"Mounts\\":$rc_ct_as")
while read -r rc_ct_net rc_ct_end; do
rc_ct_keep_mac "$1"
if [ "$rc_ct_net" = "$rc_ct_first" ]; then rc_ct_ends="\\"$rc_ct_net\\":$rc_ct_end" rc_ct_end=-; fi
[ -z "$rc_ct_net" ] || rc_ct_nets="$rc_ct_nets$rc_ct_net $rc_ct_end
"
done
} <<RC_ALL
$rc_ct_said
RC_ALL
(umask 077
mkdir -p -- "$2" && printf '%s\\n' "$rc_ct_image" "$rc_ct_address" >"$2/image" && echo "$rc_ct_restart" >"$2/restart" && echo "$rc_ct_stop" >"$2/stop" && printf %s "$rc_ct_nets" >"$2/networks" &&
printf '{%s,"HostConfig":%s,"NetworkingConfig":{"EndpointsConfig":{%s}}}' "$rc_ct_set" "$rc_ct_host" "$rc_ct_ends" >"$2/request")
}
rc_ct_create() {
rc_ct_speaks || return 1
(umask 077; rc_ct_swapped "$(cat -- "$1/request")" '"Image":"IMAGE"' "\\"Image\\":\\"$3\\"" >"$1/body") && rc_ct_post "/containers/create?name=$2" "$1/body" || return 1
rc_ct_id=\${rc_ct_said#*'"Id":"'}
rc_ct_id=\${rc_ct_id%"\${rc_ct_id#????????????}"}
while read -r rc_ct_net rc_ct_end; do
[ "$rc_ct_end" != - ] || continue
printf '{"Container":"%s","EndpointConfig":%s}' "$2" "$rc_ct_end" >"$1/body" && rc_ct_post "/networks/$rc_ct_net/connect" "$1/body" || return 1
done <"$1/networks"
rm -f -- "$1/body"
# The network that it was made for, and has left since.
! grep -q ' -$' "$1/networks" || return 0
for rc_ct_net in $(rc_ct_ask "$2" '{{range $n, $e := .NetworkSettings.Networks}}{{$n}} {{end}}'); do
grep -q "^$rc_ct_net " "$1/networks" || rc_ct network disconnect "$rc_ct_net" "$2" || return 1
done
}`;
