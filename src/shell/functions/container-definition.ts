import apiFunctions from "./container-api.sh";

/** The old image's own settings as operands for `eq`, for use inside a single-quoted Go template. */
const IMAGE_DEFAULTS = `"" '"$rc_ct_brought"'`;

const isOwn = (text: string) => `not (eq (print ${text}) ${IMAGE_DEFAULTS})`;

const scalar = (name: string) => `{{if ${isOwn(`"${name} " .${name}`)}}},"${name}":{{json .${name}}}{{end -}}`;

/**
 * Builds the Go template that prints `,"FIELD":{…}` with the entries that the old image did not supply. `keep` is an
 * extra condition for keeping an entry.
 */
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
 * Shell functions that recreate a container. `rc_ct_define CONTAINER DIRECTORY` stores its definition in the files
 * `request`, `networks`, `image`, `restart` and `stop`, which hold secrets and never leave the node. `rc_ct_create
 * DIRECTORY NAME IMAGE` creates a container from them and sets `rc_ct_id`.
 *
 * Docker does not distinguish explicit settings from image defaults, so settings equal to the old image's are left to
 * the new image. Anonymous volumes are reattached by name to keep their data. Newer fields are used only if the client
 * knows them. Daemons before API 1.44 accept one network at creation, so the others are connected afterwards.
 */
export const CONTAINER_DEFINITION_FUNCTIONS = `${apiFunctions}
rc_ct_define() {
rc_ct_read_api_version || return 1
rc_ct_read_host "$1" || return 1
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
{{$e := eq (print "Entrypoint " (json .Entrypoint)) ${IMAGE_DEFAULTS}}}{{$c := eq (print "Cmd " (json .Cmd)) ${IMAGE_DEFAULTS} -}}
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
rc_ct_store_definition "$@"
}`;
