import type { Artifact } from "../../model/upgrade-operation.ts";
import { CONTAINER_FUNCTIONS } from "../../shell/functions/containers.ts";
import { quote } from "../../shell/text.ts";
import script from "./container-report.sh";
import type { ServiceSpec } from "./upgrade-spec.ts";

/**
 * Returns a script that prints a running container's version for `readReportedVersion`. Without a version command, it prints
 * the image's OCI version label.
 */
export function containerVersion(name: string, { versionCommand }: Pick<ServiceSpec, "versionCommand">): string {
  const state = "{{if .State.Running}}current{{else}}none{{end}}";
  const ask = (template: string) => `timeout 20 docker container inspect -f '${template}' ${name} 2>/dev/null`;
  if (versionCommand === null)
    return ask(`${state}{{println}}{{index .Config.Labels "org.opencontainers.image.version"}}`);
  return `process=$(${ask(state)}) && echo "$process" && [ "$process" = current ] && {
${versionCommand}
} 2>&1`;
}

/**
 * Returns a script that prints a container's `STATE SHA256 STOP-TIMEOUT`, followed by warnings about replacing it.
 * Images are compared by id, because one image can have several digests.
 */
export function containerReport(name: string, artifacts: readonly Artifact[]): string {
  const images = artifacts.map(
    ({ url, sha256 }) =>
      `[ "$(rc_ct image inspect -f '{{.ID}}' ${quote(url)} 2>/dev/null)" != "$image" ] || found=${sha256}`,
  );
  return `${CONTAINER_FUNCTIONS}
name=${quote(name)} image_count=${artifacts.length}
rc_match_image() {
${images.join("\n") || ":"}
}
${script}`;
}
