import * as z from "zod";
import type { NodeEffect } from "../../model/node/node-effect.ts";
import type { NodeFacts, PathFact } from "../../model/node/node-facts.ts";
import { NO_QUESTIONS } from "../../model/node/node-question.ts";
import { absolutePath, mode } from "../../model/scalar.ts";
import { replayPath } from "../../simulation/from-report.ts";
import { commonKeys } from "../common-keys.ts";
import type { CompareContext, Declared, Finding, Observed, ResourceType } from "../contract.ts";
import { attributeFinding, missingFolder } from "../paths/path-comparison.ts";
import { ownerKeys, type PathRecord, pathOwner } from "../paths/path-owner.ts";
import { pathProblems } from "../paths/path-problems.ts";
import { folderQuestions, onSafePath } from "../paths/unsafe-path.ts";
import { singleAction } from "../single-action.ts";
import { unsatisfiable } from "../unsatisfiable.ts";
import { DIRECTORY_DOCS } from "./directory-docs.ts";

export interface DirectoryRecord extends PathRecord {
  readonly type: "directory";
}

const schema = z
  .strictObject({
    type: z.literal("directory"),
    ...commonKeys,
    path: absolutePath.describe("Absolute path of the directory, without //, /./ or /../."),
    mode: mode.prefault("0755").describe('Octal, quoted: "0755".'),
    ...ownerKeys,
  })
  .transform((written): DirectoryRecord => ({ ...written, id: written.id ?? `directory:${written.path}` }));

type Found = NonNullable<PathFact["found"]>;

/** A directory itself, never what it holds (host-state §2, §3; DESIGN §3.2). */
export const directory: ResourceType<DirectoryRecord> = {
  type: "directory",
  replay: replayPath,
  provides: "directory",
  summary: "A directory: its mode, owner and group, or its absence. Its content is not managed.",
  query: "lstat of all paths and their parent folders; for paths to be removed, whether they are empty",
  docs: DIRECTORY_DOCS,
  schema,
  problems: ({ record }) => pathProblems(record.path),
  ...pathOwner,
  questions: (record) => ({
    ...NO_QUESTIONS,
    paths: [{ path: record.path, hash: false, entries: record.state === "absent" }, ...folderQuestions(record.path)],
  }),
  observe: ({ record }, facts) => observe(record, facts),
  compare: (resource, facts, context) =>
    onSafePath(resource.record.path, facts, context, compare(resource, facts, context)),
  actions: (resource, finding) => singleAction(finding.verb, effects(resource, finding)),
};

function observe(record: DirectoryRecord, facts: NodeFacts): Observed | null {
  const fact = facts.paths.get(record.path);
  if (fact === undefined) return { exists: null };
  if (fact.found === null) return null;
  const { type, mode: observedMode, owner, group, empty, acl } = fact.found;
  return {
    exists: true,
    type,
    mode: observedMode,
    owner,
    group,
    ...(type === "directory" && record.state === "absent" ? { empty } : {}),
    ...(acl === undefined ? {} : { acl }),
  };
}

function compare({ record }: Declared<DirectoryRecord>, facts: NodeFacts, context: CompareContext): Finding | null {
  const fact = facts.paths.get(record.path);
  if (fact === undefined) return unsatisfiable("not-observed");
  if (record.state === "absent") return compareAbsent(record, fact.found, context);
  if (fact.found === null) return missingFolder(record.path, facts, context) ?? install(record);
  return comparePresent(record, fact.found);
}

/** Only an empty directory is removed; one that something before this empties is judged again afterwards. */
function compareAbsent(record: DirectoryRecord, found: PathFact["found"], context: CompareContext): Finding | null {
  if (found === null) return null;
  if (found.type === "link") return unsatisfiable("link-in-the-way");
  if (found.type !== "directory") return unsatisfiable("special-in-the-way");
  const inside = `path:${record.path}/`;
  const emptied = [...context.changing].some((claim) => claim.startsWith(inside));
  if (found.empty === null && !emptied) return unsatisfiable("unreadable");
  if (found.empty === false && !emptied) return unsatisfiable("not-empty");
  return { verb: "remove", severity: "drift", reasons: ["exists"], params: {} };
}

/** host-state §4 has `install` for it: the verb that creates a directory, mode and owner with it. */
function install({ mode: declaredMode, owner, group }: DirectoryRecord): Finding {
  const params = { mode: declaredMode, owner, group };
  return { verb: "install", severity: "drift", reasons: ["missing"], params };
}

function comparePresent(record: DirectoryRecord, found: Found): Finding | null {
  if (found.type === "link") return unsatisfiable("link-in-the-way");
  if (found.type !== "directory") return unsatisfiable("special-in-the-way");
  return attributeFinding(record, found);
}

function effects({ record }: Declared<DirectoryRecord>, finding: Finding): readonly NodeEffect[] {
  const { path, mode: declaredMode, owner, group } = record;
  if (finding.verb === "remove") return [{ do: "remove-directory", path }];
  const dropsAcl = finding.reasons.includes("acl");
  return [{ do: "make-directory", path, mode: declaredMode, owner, group, ...(dropsAcl ? { dropsAcl } : {}) }];
}
