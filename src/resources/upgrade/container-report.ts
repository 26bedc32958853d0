import type { Artifact } from "../../model/upgrade-effect.ts";
import { CONTAINER_FUNCTIONS } from "../../shell/functions/containers.ts";
import { quote } from "../../shell/text.ts";
import type { ServiceRecord } from "./upgrade-record.ts";

/**
 * The version of a running container, as `versionSaid` reads it. Without a command it is what the image calls itself, in the label that
 * images have for it.
 */
export function containerVersion(name: string, { versionCommand }: Pick<ServiceRecord, "versionCommand">): string {
  const state = "{{if .State.Running}}current{{else}}none{{end}}";
  const ask = (template: string) => `timeout 20 docker container inspect -f '${template}' ${name} 2>/dev/null`;
  if (versionCommand === null)
    return ask(`${state}{{println}}{{index .Config.Labels "org.opencontainers.image.version"}}`);
  return `process=$(${ask(state)}) && echo "$process" && [ "$process" = current ] && {
${versionCommand}
} 2>&1`;
}

/**
 * Prints `STATE SHA256 STOP-TIMEOUT` of a container, and what people should know before it is replaced, a line each. Images are compared by
 * their ids: one has as many digests as registries and lists that name it.
 */
export function containerReport(name: string, artifacts: readonly Artifact[]): string {
  const images = artifacts.map(
    ({ url, sha256 }) =>
      `[ "$(rc_ct image inspect -f '{{.ID}}' ${quote(url)} 2>/dev/null)" != "$image" ] || found=${sha256}`,
  );
  return `${CONTAINER_FUNCTIONS}
echo current
rc_state=\${STATE%/undo/*}
command -v docker >/dev/null || { echo none - -; exit; }
rc_ct_look ${name} 2>/dev/null || { echo silent - -; exit; }
if [ -z "$rc_ct_own" ]; then
if [ -n "$rc_ct_bak" ] && grep -qsx "$rc_ct_bak" "$rc_state"/upgrade-backup/*/*/container/id; then echo swapped - -; else echo none - -; fi
exit
fi
if [ -n "$rc_ct_bak" ] && [ "$(rc_ct_ask "$rc_ct_bak" '{{.State.Running}}')" = true ]; then echo doubled - -; exit; fi
said=$(rc_ct_ask ${name} '{{.State.Status}} {{.Image}} {{json .Config.StopTimeout}}
{{with index .Config.Labels "com.docker.compose.project.config_files"}}declared in {{.}}: write the new image there too{{end}}
{{with .HostConfig}}{{if .PublishAllPorts}}its ports get other numbers on the host{{else}}{{range $port, $to := .PortBindings}}{{range $to}}{{if or (eq .HostPort "") (eq .HostPort "0") -}}
port {{$port}} gets another number on the host{{println}}{{end}}{{end}}{{end}}{{end}}{{end}}')
set -- \${said%%
*}
image=$2 found=-
${images.join("\n")}
echo "$1 $found $3"
if [ "$found" != - ]; then
echo "$said" | grep '^declared in '
for made in $(grep -lsx "$rc_ct_own" "$rc_state"/upgrade-backup/*/forward/container/made); do
[ ! -e "\${made%/*}/files.tar" ] || echo "the old container's files outside of its volumes are in \${made%/*}/files.tar"
done
lost=''
[ -z "$rc_ct_bak" ] || lost=$(rc_ct_lost "$rc_ct_bak")
[ -z "$lost" ] || echo "${name}.bak is kept for the files that it has outside of its volumes: $lost"
exit
fi
${artifacts.length === 0 ? "exit" : ""}
rc_ct_trouble ${name}
echo "\${said#*
}"
lost=$(rc_ct_lost ${name})
[ -z "$lost" ] || echo "files outside of its volumes stay behind: $lost"`;
}
