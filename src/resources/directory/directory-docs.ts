import { DATA_REASONS } from "../data/with-data.ts";
import {
  ATTRIBUTE_REASONS,
  ATTRIBUTE_VERBS,
  IN_USE,
  MISSING_REASON,
  MODE_AND_OWNER_PARAMS,
  NOT_OBSERVED,
  PATH_OBSTACLES,
} from "../paths/path-docs.ts";
import { WRONG_KIND_REASON } from "../paths/replaced-kind.ts";
import type { ResourceDocs } from "../resource-docs.ts";

export const DIRECTORY_DOCS: ResourceDocs = {
  example: `- type: directory
  path: /etc/caddy/sites
  mode: "0750"
  group: caddy

# Copies the tree host-roles/<role>/files/site/, and deletes everything else in /srv/site.
- { type: directory, path: /srv/site, source: site, owner: caddy, purge: true }`,
  verbs: [
    { verb: "install", does: "creates the directory, with its owner and mode", params: MODE_AND_OWNER_PARAMS },
    ...ATTRIBUTE_VERBS,
    { verb: "remove", does: "removes the directory, which must be empty unless `purge` is set", params: {} },
    {
      verb: "write",
      does: "applies `purge` and `recurse`, as the verbs above do too",
      params: { purges: "the names that are removed", except: "the paths that `recurse` leaves out" },
    },
  ],
  reasons: [
    MISSING_REASON,
    ...ATTRIBUTE_REASONS,
    {
      codes: ["undeclared-entries"],
      severity: "drift",
      means: "`purge` found something that no role of the node declares",
    },
    { codes: ["nested-attributes"], severity: "drift", means: "`recurse` found another owner, group or mode below it" },
    { codes: ["exists"], severity: "drift", means: "an empty directory exists, but absent is declared" },
    {
      codes: ["not-empty"],
      severity: "error",
      means: "absent is declared, but the directory is not empty; only `purge` empties it",
    },
    {
      codes: ["unreadable"],
      severity: "error",
      means: "its entries could not be listed, or a name contains a control character or is not UTF-8",
    },
    {
      codes: ["data-would-move"],
      severity: "error",
      means: "it would start empty beside a data directory of the same writer that is no longer declared",
    },
    ...DATA_REASONS,
    {
      codes: ["data-missing"],
      severity: "error",
      means: "its writers would start without data that it has had, so nothing of the role is changed",
    },
    WRONG_KIND_REASON,
    ...PATH_OBSTACLES,
    IN_USE,
    NOT_OBSERVED,
  ],
};
