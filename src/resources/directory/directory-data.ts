import * as z from "zod";
import { abbreviateList } from "../../kit/text.ts";
import { DATA_NAME, RESTORE, wasSavedEmpty } from "../../model/data/data-status.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { holdWriters, restoreDirectoryData, TRANSFER_MS } from "../../shell/backup/backup-operations.ts";
import { DIRECTORY_FILLING, OTHER_DIRECTORIES } from "../../shell/backup/backup-queries.ts";
import type { DataCapability } from "../capabilities/data.ts";
import { DATABASE_DIRECTORY } from "../compose/data/data-services.ts";
import type {
  Action,
  CompareContext,
  DeclaredResource,
  PlacedResource,
  ResourceFinding,
  ResourceProblem,
} from "../contract.ts";
import { awaitingFinding, isRestoreDue } from "../data/awaited-data.ts";
import { FILLINGS, type Filling } from "../data/data-set.ts";
import { declaredFilesIn } from "../data/declared-files.ts";
import { dataStatusOf } from "../data/node-records.ts";
import { asFile } from "../file/file-spec.ts";
import { asPackage } from "../package/package-spec.ts";
import { declaredPath } from "../paths/declared-path.ts";
import type { PathDeclaration } from "../paths/path-owner.ts";
import { resourceError } from "../paths/path-problems.ts";
import { asSystemdUnit } from "../systemd-unit/unit-spec.ts";
import {
  dependentValidations,
  serverValidationsOf,
  validationsOfDependents,
  withServerValidations,
} from "../systemd-unit/unit-validations.ts";

export const directoryDataSchema = z
  .strictObject({
    written_by: z.array(z.string().regex(/^[\w:.@-]+\.service$/, "must be a full unit name such as notes.service")),
    start_empty: z.array(z.string().startsWith("/", "must be the path that data-would-move has named")).optional(),
  })
  .optional()
  .describe(
    "`{ written_by: [UNIT…] }` marks its content as [data](../../guides/backups.md). Those services stall during a backup, and stop for a restore. `start_empty: [PATH…]` lets it start empty beside their former data directories.",
  );

interface DataDirectory extends PathDeclaration {
  readonly data?: z.output<typeof directoryDataSchema>;
  readonly purge?: boolean | undefined;
  readonly source?: string | undefined;
}

type Placed = PlacedResource<DataDirectory>;

function nameOf({ spec }: Placed): string {
  return `directory:${spec.path}`;
}

function fillingOf(path: string, facts: NodeFacts): Filling | null {
  const [answer] = probeAnswerLines({ probe: DIRECTORY_FILLING, key: path }, facts);
  return FILLINGS.find((filling) => filling === answer) ?? null;
}

export const DIRECTORY_DATA: DataCapability<Placed> = {
  nameOf,
  setOf: (resource) => {
    const { path, data, state } = resource.spec;
    if (data === undefined || state === "absent") return null;

    const lines = [
      `path ${path}`,
      ...data.written_by.map((unit) => `writer ${unit}`),
      ...(resource.beside?.undeclaredWriters ?? []).map((unit) => `undeclared ${unit}`),
      ...(resource.beside?.files ?? []).map((file) => `exclude ${file}`),
    ];

    const storage = [{ key: path, source: path, places: [], use: "covered" } as const];
    const declaration = `${lines.join("\n")}\n`;
    return {
      name: nameOf(resource),
      storage,
      writers: data.written_by,
      holders: [],
      mayBeEmpty: !DATABASE_DIRECTORY.test(path),
      images: new Map(),
      declaration,
    };
  },
  withSiblings: withDeclaredFiles,
  fillingOf,
  isDeployed: (resource, facts) => dataStatusOf(nameOf(resource), facts).declared !== undefined,
  leftDataQueries: ({ spec }) => [{ probe: OTHER_DIRECTORIES, key: spec.path }],
  describeLeftData,
  describePossibleRename,
  // A program with its version in its path comes with a new unit file or link, and only that restarts the unit.
  listUnrecordedCode: ({ spec }, changed, siblings) =>
    (spec.data?.written_by ?? []).filter(
      (unit) => changed.some(isProgram) && changed.some((other) => restartsUnit(other, unit, siblings)),
    ),
};

function isProgram({ spec }: DeclaredResource): boolean {
  const file = asFile(spec);
  if (file !== undefined) return (Number.parseInt(file.mode ?? "0", 8) & 0o111) !== 0;

  // Without a pinned version, no change and no rollback gives a package another one.
  const installed = asPackage(spec);
  if (installed !== undefined) return installed.version !== "present";
  return ["download", "git", "link"].includes(spec.type);
}

function restartsUnit({ spec }: DeclaredResource, unit: string, siblings: readonly DeclaredResource[]): boolean {
  if (declaredPath({ spec })?.includes(`/systemd/system/${unit}`)) return true;

  const service = siblings.map((other) => asSystemdUnit(other.spec)).find((other) => other?.name === unit);
  const watched = service?.restart_on ?? [];
  return watched.includes(spec.id) || spec.restarts?.some((name) => [name, `${name}.service`].includes(unit)) === true;
}

/** Lists the data that is no longer declared, while a new directory has none. */
function listLeftDirectories(
  path: string,
  facts: NodeFacts,
  isDeclared: (name: string) => boolean,
): readonly { readonly writer: string; readonly former: string }[] {
  if (fillingOf(path, facts) === "filled") return [];

  return probeAnswerLines({ probe: OTHER_DIRECTORIES, key: path }, facts)
    .map((line) => line.slice(0, 500).split(" "))
    .map(([writer = "", former = ""]) => ({ writer, former }))
    .filter(({ former }) => !isDeclared(`directory:${former}`));
}

/** A directory that is renamed together with its writer looks like that of an unrelated service, so it is not refused. */
function describePossibleRename(
  { spec }: Placed,
  facts: NodeFacts,
  isDeclared: (name: string) => boolean,
): string | null {
  const left = listLeftDirectories(spec.path, facts, isDeclared)
    .map(({ former }) => former)
    .filter((former) => !spec.data?.start_empty?.includes(former));
  if (left.length === 0) return null;
  return `${spec.path} starts empty, and the data in ${abbreviateList([...new Set(left)])} is no longer declared; if this is a rename, stop the service and copy the data`;
}

function describeLeftData({ spec }: Placed, facts: NodeFacts, isDeclared: (name: string) => boolean): string | null {
  const { path, data } = spec;
  if (data === undefined) return null;

  const left = listLeftDirectories(path, facts, isDeclared).filter(({ writer }) => data.written_by.includes(writer));
  const unwaived = left.filter(({ former }) => !data.start_empty?.includes(former));
  const candidates = [...new Map(unwaived.map((one) => [one.former, one])).values()];
  if (candidates.length === 0) return null;

  const waivers = [...new Set(left.map(({ former }) => former))].join(", ");
  return [
    ...candidates.flatMap(({ writer, former }) => [
      `${writer} kept its data in ${former}, and would start without it`,
      `to keep that data, write path: ${former}, or copy the data`,
    ]),
    `to start without it, add start_empty: [${waivers}] under data`,
  ].join("; ");
}

export function fillingQueries({ path, data }: DataDirectory): readonly ProbeQuery[] {
  return data === undefined ? [] : [{ probe: DIRECTORY_FILLING, key: path }];
}

/** Adds a requested restore to a directory's finding. One that has lost its files is not created again, because it would be empty. */
export function withDataDrift(
  finding: ResourceFinding | null,
  resource: Placed,
  facts: NodeFacts,
  { everyResource = [] }: CompareContext,
): ResourceFinding | null {
  const name = nameOf(resource);
  const { path, data, state } = resource.spec;
  if (data === undefined || state === "absent" || resource.data === undefined || finding?.severity === "error")
    return finding;

  if (isRestoreDue(resource, name, facts)) {
    const { verb = "write", reasons = [], params = {} } = finding?.verb === "noop" ? {} : (finding ?? {});
    const validations = data.written_by
      .map((unit) => ({ name: unit, user: null }))
      .flatMap((unit) => validationsOfDependents(unit, everyResource, facts));
    return withServerValidations(
      { verb, severity: "drift", reasons: [...reasons, RESTORE], params: { ...params, restart: true } },
      validations,
    );
  }

  const status = dataStatusOf(name, facts);
  const filling = status.saved && !wasSavedEmpty(status) && fillingOf(path, facts);
  return filling === "missing" || filling === "empty"
    ? awaitingFinding(resource, name, `${path} had files at its last backup, and is ${filling}`)
    : finding;
}

/** A package may fill the directory and start its service before the restore, so an empty one holds that back first. */
export function restoreActions(
  resource: Placed,
  finding: ResourceFinding,
  own: readonly Action[],
  facts: NodeFacts,
): readonly Action[] {
  const name = nameOf(resource);
  const common = { timeoutMs: null, undo: null };
  const hold: Action = { name: "hold", operations: [holdWriters({ name })], ...common, isPreparation: true };
  return [
    ...(fillingOf(resource.spec.path, facts) === "filled" ? [] : [hold]),
    ...own,
    {
      name: RESTORE,
      operations: [
        ...dependentValidations(serverValidationsOf(finding)),
        restoreDirectoryData({ name, together: restoredTogether(resource, facts) }),
      ],
      ...common,
      timeoutMs: TRANSFER_MS,
    },
  ];
}

/** No service may run on one restored directory and the later data of another. On a new machine, the others are held anyway. */
function restoredTogether(resource: Placed, facts: NodeFacts): readonly string[] {
  const name = nameOf(resource);
  const names = (resource.beside?.directories ?? []).filter(
    (directory) =>
      isRestoreDue(resource, directory, facts) && dataStatusOf(directory, facts).request?.includes("overwrites yes"),
  );
  return names.includes(name) ? names : [name];
}

export function dataProblems(spec: DataDirectory, siblings: readonly DeclaredResource[]): readonly ResourceProblem[] {
  const { id, data, path, purge, source, state } = spec;
  if (data === undefined || state === "absent") return [];
  if (!DATA_NAME.test(`directory:${path}`) || path.length > 180)
    return [
      resourceError("invalid-value", "data", "the path of data may have 180 letters, digits and _.@+-/", "Rename it."),
    ];

  if (purge || source !== undefined)
    return [
      resourceError(
        "invalid-value",
        "data",
        `data does not go with ${purge ? "purge" : "source"}`,
        "Keep the two in separate directories.",
      ),
    ];

  const above = siblings.slice(
    0,
    siblings.findIndex((resource) => resource.spec.id === id),
  );
  const early = data.written_by.find((unit) => above.some((resource) => isUnit(resource, unit)));
  if (early === undefined) return [];

  const message = `${early} is declared above its data, so it would start before a restore`;
  return [resourceError("invalid-value", "data.written_by", message, "Move the directory above the service.")];
}

/** Notes what the role declares beside a data directory. */
function withDeclaredFiles<Same extends Placed>(resource: Same, siblings: readonly DeclaredResource[]): Same {
  const { spec } = resource;
  if (spec.data === undefined) return resource;
  const files = declaredFilesIn([spec.path], siblings);
  const undeclaredWriters = spec.data.written_by.filter((unit) => !siblings.some((resource) => isUnit(resource, unit)));
  const directories = siblings.flatMap((resource) =>
    resource.spec.type === "directory" ? nameOf(resource as Placed) : [],
  );
  return { ...resource, beside: { files, undeclaredWriters, directories } };
}

function isUnit({ spec }: DeclaredResource, unit: string): boolean {
  return asSystemdUnit(spec)?.name === unit;
}
