import * as z from "zod";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { replayPath } from "../../simulation/from-report.ts";
import type { ResourceType } from "../contract.ts";
import { unsatisfiable } from "../unsatisfiable.ts";
import { UPGRADE_CONFIG_DOCS } from "./upgrade-docs.ts";
import type { UpgradeConfigRecord } from "./upgrade-record.ts";

export const upgradeConfig: ResourceType<UpgradeConfigRecord> = {
  type: "upgrade_config",
  appliesOnce: true,
  replay: replayPath,
  summary: "A config file that an upgrade changes.",
  query: "its checksum",
  docs: UPGRADE_CONFIG_DOCS,
  schema: z.custom<UpgradeConfigRecord>(() => false),
  problems: () => [],
  shownPath: ({ path }) => path,
  claims: ({ path }) => [`path:${path}`],
  stands: () => true,
  removal: () => null,
  queries: ({ path }) => ({ ...NO_QUERIES, paths: [{ path, hash: true, entries: false }] }),
  observe: ({ record }, facts) => {
    const found = facts.paths.get(record.path)?.found ?? null;
    return found === null ? null : { sha256: found.sha256, mode: found.mode, owner: found.owner, group: found.group };
  },
  compare: ({ record, content }, facts) => {
    const fact = facts.paths.get(record.path);
    if (fact === undefined) return unsatisfiable("not-observed");
    if (record.direction === "back") return null;
    if (content === null || fact.found?.sha256 === content.sha256) return null;
    const params = { sha256: content.sha256, size: content.size };
    return { verb: "write", severity: "drift", reasons: [fact.found === null ? "missing" : "content"], params };
  },
  // The upgrade itself has written it by then.
  actions: () => [],
  forVisit: (record, { undoes }) => ({ ...record, direction: undoes ? "back" : "forward" }),
};
