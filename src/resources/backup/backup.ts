import { ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import type { StatedFact } from "../../model/aging/aging-facts.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { activateBackup, removeBackup } from "../../shell/backup/backup-operations.ts";
import { DATA_STATUSES } from "../../shell/backup/backup-queries.ts";
import { simulateActivation } from "../../simulation/backups.ts";
import type {
  CompareContext,
  DeclaredResource,
  PlacedResource,
  ResourceFinding,
  ResourceProblem,
} from "../contract.ts";
import { backupFacts } from "../data/backup-facts.ts";
import { BACKUP_ASSET } from "../data/data-set.ts";
import { BACKUP_ENV_FILE, INSTALLED_BACKUP, installedBackup, listCoveredData } from "../data/node-records.ts";
import { updateEmptiness } from "../data/update-emptiness.ts";
import { driftFinding } from "../drift-finding.ts";
import { joinWarnings } from "../not-in-force.ts";
import { declaredPath } from "../paths/declared-path.ts";
import { resourceError } from "../paths/path-problems.ts";
import type { ResourceType } from "../resource-type.ts";
import { singleAction } from "../single-action.ts";
import { expandBackup } from "./backup-parts.ts";
import { type BackupSpec, backupSchema, DAY_MS, settingsOf } from "./backup-spec.ts";
import { addressProblems, diskQueries, systemDiskFinding, temporaryPathProblems } from "./repository-address.ts";
import { strayVolumesFinding, VOLUME_MOUNTS } from "./stray-volumes.ts";

type Backup = PlacedResource<BackupSpec>;

const RETENTION_HINT = "m means minutes. Write days, weeks or years, such as 180d for six months.";

export const backup: ResourceType<BackupSpec> = {
  type: "backup",
  summary: "Scheduled backups of all the node's stacks and data directories, with restic, and a weekly drill.",
  query: "the settings and the last results in /var/lib/rollcall; a check does not contact the repository",
  docs: {
    example:
      '- type: backup\n  repository: s3:https://s3.example.org/backups\n  password: { secret_ref: "env:BACKUP_PASSWORD" }\n  retention: 30d',
    verbs: [
      {
        verb: "install",
        does: "opens or creates the repository, adds a new password to it, and then puts the settings into force",
        params: {},
      },
      { verb: "remove", does: "ends the backups, and deletes no snapshot", params: {} },
    ],
    reasons: [
      { codes: ["missing"], severity: "drift", means: "the node takes no backups yet" },
      { codes: ["content"], severity: "drift", means: "the node uses another repository, secret or setting" },
      { codes: ["present"], severity: "drift", means: "it is declared absent, or `external`" },
      { codes: ["same-disk"], severity: "warn", means: "the repository is on the root file system, or in memory" },
      { codes: ["stray-volumes"], severity: "warn", means: "running containers write volumes that belong to no stack" },
    ],
  },
  schema: backupSchema,
  state: ({ state }) => state,
  shownKeys: ["schedule"],
  problems,
  assets: () => [BACKUP_ASSET],
  stands: (_resource, facts) => installedBackup(facts) !== null,
  leftover: { caution: () => "backup" },
  removal: ({ state }) => (state === "absent" ? null : { state: "absent" }),
  writes: () => [],
  describe: ({ repository }, { verb }) => (verb === "install" ? `to ${repository}` : "its snapshots stay"),
  queries: (spec) => ({
    ...NO_QUERIES,
    probes: [
      INSTALLED_BACKUP,
      DATA_STATUSES,
      ...diskQueries(spec),
      ...(spec.repository === undefined ? [] : [VOLUME_MOUNTS]),
    ],
  }),
  observe: (_resource, facts) => (installedBackup(facts) === null ? null : { installed: true }),
  compare,
  actions: ({ spec, data }, { verb }, facts) => {
    if (verb === "remove") return singleAction(verb, [removeBackup({})]);

    const activation = {
      file: BACKUP_ENV_FILE,
      settings: settingsOf(spec),
      names: data?.names ?? [],
      ...(data?.readsOwnRepository && { mustExist: true }),
    };
    return singleAction(verb, [activateBackup(activation), ...updateEmptiness(data?.declared.values() ?? [], facts)]);
  },
  composite: { expand: expandBackup },
  reporting: { agingFacts: undeclaredFacts },
  simulation: {
    seed: (node, spec, isLeaving) => {
      if (isLeaving) simulateActivation(node, { file: BACKUP_ENV_FILE, settings: settingsOf(spec), names: [] });
    },
  },
};

function compare({ spec, data }: Backup, facts: NodeFacts, { changing }: CompareContext): ResourceFinding | null {
  const installed = installedBackup(facts);
  if (spec.state === "absent" || spec.external !== undefined)
    return installed === null ? null : driftFinding("remove", ["present"]);
  if (installed === null) return driftFinding("install", ["missing"]);

  const isSame =
    installed.isCurrent && installed.settings === settingsOf(spec) && !changing.has(`path:${BACKUP_ENV_FILE}`);
  if (!isSame) return driftFinding("install", ["content"]);
  return joinWarnings([systemDiskFinding(spec, facts), data ? strayVolumesFinding(data, facts) : null]);
}

/** The node keeps covering a stack or directory that no role declares any more, so its failures must show somewhere, until its files are gone. */
function undeclaredFacts({ spec, data }: Backup, facts: NodeFacts): readonly StatedFact[] {
  if (data === undefined || spec.external !== undefined) return [];

  const names = listCoveredData(facts).filter((name) => !data.declared.has(name));
  return names.flatMap((name) => backupFacts({ name, storage: [], holders: [] }, data.backup, facts));
}

function problems({ spec }: Backup, siblings: readonly DeclaredResource[]): readonly ResourceProblem[] {
  if (spec.state === "absent") return [];

  const stated = (["repository", "password", "env", "schedule", "retention", "max_stall"] as const).filter(
    (key) => spec[key] !== undefined,
  );
  if (spec.external !== undefined)
    return stated.map((key) =>
      resourceError("invalid-value", key, `${key} does not go with external`, "Remove one of them."),
    );

  const hasSecrets =
    spec.password !== undefined || siblings.some((resource) => declaredPath(resource) === BACKUP_ENV_FILE);
  if (spec.repository === undefined || !hasSecrets) {
    const key = spec.repository === undefined ? "repository" : "password";
    return [
      resourceError("missing-key", key, `a backup needs a ${key}`, "Add it, or name another tool under external."),
    ];
  }

  if (spec.retention !== undefined && spec.retention < DAY_MS)
    return [resourceError("invalid-value", "retention", "retention must be at least a day", RETENTION_HINT)];
  if (spec.max_stall !== undefined && spec.max_stall < 1000)
    return [
      resourceError(
        "invalid-value",
        "max_stall",
        "max_stall must be at least a second",
        "Write it with a unit, such as 30s.",
      ),
    ];

  // A role that is already merged must still load, so it only gets a warning.
  const doubts = [...addressProblems(spec.repository), ...minuteProblems(spec)];
  return [
    ...doubts.map((problem): ResourceProblem => ({ ...problem, ...ERROR_IF_NEW })),
    ...temporaryPathProblems(spec.repository),
  ];
}

/** restic writes a month and 15 days as 1m15d. */
function minuteProblems({ retention = 0 }: BackupSpec): readonly ResourceProblem[] {
  if (retention % (DAY_MS / 24) === 0) return [];
  return [resourceError("invalid-value", "retention", "retention must be whole hours", RETENTION_HINT)];
}
