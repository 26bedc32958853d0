import { ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type Probe, type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { defineProbe } from "../../simulation/assumptions.ts";
import type { ResourceFinding, ResourceProblem } from "../contract.ts";
import { warningFinding } from "../not-in-force.ts";
import { resourceError } from "../paths/path-problems.ts";
import type { BackupSpec } from "./backup-spec.ts";

const BUCKET = /^[^:/]+(:.*|\/)?$/;

/** restic's backends, with what may follow the colon. */
const BACKENDS = new Map([
  ["s3", { pattern: /./, form: "s3:https://HOST/BUCKET" }],
  ["sftp", { pattern: /^(\/\/[^/]+(\/|$)|[^:/]+:)(?!~)/, form: "sftp:USER@HOST:PATH, without ~" }],
  ["rest", { pattern: /^(https?|http\+unix):\/\/./, form: "rest:https://HOST/PATH" }],
  ["b2", { pattern: BUCKET, form: "b2:BUCKET:PATH" }],
  ["gs", { pattern: BUCKET, form: "gs:BUCKET:/PATH" }],
  ["azure", { pattern: BUCKET, form: "azure:CONTAINER:/PATH" }],
  ["swift", { pattern: /^[^:/]+(:?\/?|:\/.*)$/, form: "swift:CONTAINER:/PATH" }],
  ["rclone", { pattern: /:|^\//, form: "rclone:REMOTE:PATH" }],
  ["local", { pattern: /^\//, form: "an absolute path" }],
]);

export function addressProblems(repository: string): readonly ResourceProblem[] {
  const [, name, rest = ""] = /^(\w+):(.*)/.exec(repository) ?? [];
  if (name === undefined) return [];

  const backend = BACKENDS.get(name);
  if (backend === undefined) {
    const hint = `Begin with one of ${[...BACKENDS.keys()].join(", ")}, as in s3:https://HOST/BUCKET.`;
    return [resourceError("invalid-value", "repository", `restic has no backend ${name}`, hint)];
  }
  if (backend.pattern.test(rest)) return [];
  return [resourceError("invalid-value", "repository", `this is no address for ${name}`, `Write ${backend.form}.`)];
}

const TEMPORARY_PATH = /^(?:local:|sftp:[^/]*:|sftp:\/\/[^/]+\/)?(\/(?:tmp|var\/tmp|run|var\/run|dev\/shm))(?:\/|$)/;

export function temporaryPathProblems(repository: string): readonly ResourceProblem[] {
  const directory = TEMPORARY_PATH.exec(repository)?.[1];
  if (directory === undefined) return [];

  const message = `the repository is in ${directory}, where the system deletes files at a boot or by their age`;
  const hint = "Use another disk, or a remote repository.";
  return [{ code: "lost-at-boot", ...ERROR_IF_NEW, key: "repository", message, hint }];
}

/** The key is a directory. It has an answer if it is on the root file system, or in memory. */
const ON_SYSTEM_DISK: Probe = defineProbe({
  name: "system-disk",
  script: `for rc_my_path; do
if timeout -k 1 5 df -P -- / "$rc_my_path" 2>/dev/null | awk 'NR == 2 { root = $1 } NR == 3 { found = $1 == root || $1 == "tmpfs" } END { exit !found }'; then
rc_answer "$rc_my_path" yes
fi
done`,
  simulate: () => [],
});

export function diskQueries({ repository = "" }: BackupSpec): readonly ProbeQuery[] {
  const path = repository.replace(/^local:/, "");
  return path.startsWith("/") ? [{ probe: ON_SYSTEM_DISK, key: path }] : [];
}

export function systemDiskFinding(spec: BackupSpec, facts: NodeFacts): ResourceFinding | null {
  if (!diskQueries(spec).some((query) => probeAnswerLines(query, facts).length > 0)) return null;
  const detail = `${spec.repository} is on no disk of its own, so the backups would be lost with the machine; use another disk or a remote repository`;
  return warningFinding("same-disk", detail);
}
