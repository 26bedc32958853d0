import * as z from "zod";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { replayPath } from "../../simulation/from-report.ts";
import type { ResourceType } from "../resource-type.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { UPGRADE_CONFIG_DOCS } from "./upgrade-docs.ts";
import type { UpgradeConfigSpec } from "./upgrade-spec.ts";

export const upgradeConfig: ResourceType<UpgradeConfigSpec> = {
  type: "upgrade_config",
  summary: "A config file that an upgrade changes.",
  query: "its checksum",
  docs: UPGRADE_CONFIG_DOCS,
  schema: z.custom<UpgradeConfigSpec>(() => false),
  problems: () => [],
  assets: ({ path }) => [`path:${path}`],
  stands: () => true,
  removal: () => null,
  writes: ({ spec: { path }, content }) => (content === null ? [] : [{ path, effect: { kind: "content", content } }]),
  queries: ({ path }) => ({ ...NO_QUERIES, paths: [{ path, hash: true, entries: false }] }),
  observe: ({ spec }, facts) => {
    const found = facts.paths.get(spec.path)?.found ?? null;
    return found === null ? null : { sha256: found.sha256, mode: found.mode, owner: found.owner, group: found.group };
  },
  compare: ({ spec, content }, facts) => {
    const fact = facts.paths.get(spec.path);
    if (fact === undefined) return unsatisfiableFinding("not-observed");
    if (spec.direction === "back") return null;
    if (content === null || fact.found?.sha256 === content.sha256) return null;
    const params = { sha256: content.sha256, size: content.size };
    return { verb: "write", severity: "drift", reasons: [fact.found === null ? "missing" : "content"], params };
  },
  // No action is needed, because the `upgrade` resource writes the file.
  actions: () => [],
  parcel: {
    forVisit: (spec, { undoes }) => ({ ...spec, direction: undoes ? "back" : "forward" }),
  },
  file: { path: ({ path }) => path },
  simulation: { replay: replayPath },
  diff: { path: ({ path }) => path },
};
