import * as z from "zod";
import { sha256Hex } from "../../kit/digest.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { ProbeQuery } from "../../model/node/probe.ts";
import { answerTo } from "../../model/node/probe.ts";
import { absolutePath, account } from "../../model/scalar.ts";
import { FILE_FUNCTIONS } from "../../shell/functions/files.ts";
import { COPY_FUNCTIONS } from "../../shell/functions/saved-copies.ts";
import { defineOperation } from "../../shell/operations/contract.ts";
import { words } from "../../shell/text.ts";
import { defineProbe, setValue } from "../../simulation/assumptions.ts";
import { putDirectories } from "../../simulation/files/file-operations.ts";
import { commonKeys, hasNoPassword, presence, withDefaultId } from "../common-keys.ts";
import type { CompareContext, Declared, Finding, ResourceType } from "../contract.ts";
import { drifted } from "../drift-finding.ts";
import { requiredWhenPresent } from "../key-problems.ts";
import asOwner from "../paths/as-owner.sh";
import { declaredPath } from "../paths/declared-path.ts";
import type { TreeChanges } from "../paths/filled-directory.ts";
import {
  describeStated,
  directoryObstacle,
  FILLING_PARAMS,
  keptFiles,
  modifiedFiles,
  ownsFile,
  prepareDirectory,
  resourcesBelow,
  withKeptFiles,
} from "../paths/filled-directory.ts";
import { differingStated } from "../paths/path-comparison.ts";
import { EXISTS_REASON, IN_USE, MISSING_REASON, NOT_OBSERVED, PATH_OBSTACLES } from "../paths/path-docs.ts";
import { pathOwner } from "../paths/path-owner.ts";
import { pathProblems } from "../paths/path-problems.ts";
import { observePath, pathQueries } from "../paths/regular-file.ts";
import { removeTree } from "../paths/tree-operations.ts";
import { onSafePath } from "../paths/unsafe-path.ts";
import { singleAction } from "../single-action.ts";
import { unsatisfiable } from "../unsatisfiable.ts";
import probeScript from "./checkouts.sh";
import script from "./git.sh";
import secretEdits from "./secret-edits.sh";

const schema = z
  .strictObject({
    type: z.literal("git"),
    ...commonKeys,
    repo: z
      .string()
      .regex(/^(?!\w+::)[\w/][^\s\p{Cc}]*$/u, "must be a git URL or an absolute path")
      .refine(hasNoPassword, "must not contain a password")
      .optional()
      .describe("What the node fetches from, with the credentials of the directory's owner."),
    path: absolutePath.describe(
      "The directory of the checkout. Untracked files in it are kept. Submodules are not fetched.",
    ),
    commit: z
      .string()
      .regex(
        /^([0-9a-f]{40}|[0-9a-f]{64})$/,
        "must be a full commit hash; git ls-remote REPO NAME 'NAME^{}' prints that of a branch or tag on its last line",
      )
      .optional()
      .describe("A full hash, so that the plan says exactly what will be there."),
    owner: account.optional().describe("Owns the checkout and runs git. Default: root for a new directory."),
    group: account.optional().describe("The checkout's group. Default: root for a new directory."),
    state: presence,
  })
  .transform(withDefaultId);

type GitRecord = z.output<typeof schema>;

const HEAD_LINE = "# branch.oid ";
const MODE_LINE = "# mode ";

const CHECKOUTS = defineProbe({
  name: "checkout",
  script: `${asOwner}\n${probeScript}`,
  simulate: (node, key) => {
    const path = key.slice(key.indexOf(" ") + 1);
    const commit = node.values.get(`git ${path}`);
    return commit === undefined || node.files.get(path) === undefined ? [] : [HEAD_LINE + commit];
  },
});

function query({ path, state }: Pick<GitRecord, "path" | "state">): ProbeQuery {
  return { probe: CHECKOUTS, key: `${state === "absent" ? "normal" : "no"} ${path}` };
}

function checkoutOf(
  record: Pick<GitRecord, "path" | "state">,
  facts: NodeFacts,
): TreeChanges & { readonly commit: string | undefined } {
  const lines = answerTo(query(record), facts);
  return {
    commit: lines.find((line) => line.startsWith(HEAD_LINE))?.slice(HEAD_LINE.length, 80),
    notExecutable: lines
      .filter((line) => line.startsWith(MODE_LINE))
      .map((line) => `${record.path}/${unquoted(line.slice(MODE_LINE.length))}`),
    changed: lines
      .filter((line) => !line.startsWith("#"))
      .map((line) => `${record.path}/${unquoted(line.replace(/^(1( \S+){7}|[?!]) /, ""))}`),
  };
}

/** git quotes a name that contains a quote or a backslash. */
function unquoted(name: string): string {
  return name.startsWith('"') ? name.slice(1, -1).replace(/\\(["\\])/g, "$1") : name;
}

const functions = [FILE_FUNCTIONS, COPY_FUNCTIONS, asOwner, secretEdits, script];
const journalOf = (path: string): string => `git-${sha256Hex(path).slice(0, 16)}`;

const checkOut = defineOperation<{
  readonly path: string;
  readonly repo: string;
  readonly commit: string;
  readonly kept: readonly string[];
  readonly secretFiles: readonly string[];
}>("check-out", {
  shell: ({ path, repo, commit, kept, secretFiles }) =>
    `rc_my_check_out ${words(path, journalOf(path), repo, commit, kept.join("\n"), secretFiles.join("\n"))}`,
  functions,
  simulate: (node, { path, commit }) => setValue(node, `git ${path}`, commit),
  inverse: ({ path, kept }, facts) => [
    {
      phase: "path",
      operation: restoreCheckout({ path, kept, commit: checkoutOf({ path, state: "present" }, facts).commit }),
    },
  ],
  writes: ({ path }) => [`${path}/`],
  runsProgram: true,
});

const restoreCheckout = defineOperation<{
  readonly path: string;
  readonly commit: string | undefined;
  readonly kept: readonly string[];
}>("restore-checkout", {
  shell: ({ path, kept }) => `rc_my_restore_checkout ${words(path, journalOf(path), kept.join("\n"))}`,
  functions,
  simulate: (node, { path, commit }) => setValue(node, `git ${path}`, commit),
  inverse: () => [],
});

export const git: ResourceType<GitRecord> = {
  type: "git",
  summary: "A checkout of one commit of a git repository.",
  query: "lstat of the directories; one shell for each owner, which runs `git status` in that owner's checkouts",
  docs: {
    example:
      "- type: git\n  repo: https://git.example.org/shop.git\n  path: /srv/shop\n  commit: 4b1f0c2e9d7a35868c0de1f2a3b4c5d6e7f80912",
    verbs: [
      {
        verb: "write",
        does: "fetches the commit and checks it out; local edits go to `git stash`, or to `/var/lib/rollcall/checkout-edits` if the file may hold a secret",
        params: { ...FILLING_PARAMS, unstashed: "the files that may hold secrets; `.` stands for all" },
      },
      { verb: "remove", does: "removes the directory, including local commits and stashes", params: {} },
    ],
    reasons: [
      MISSING_REASON,
      { codes: ["commit", "owner", "group"], severity: "drift", means: "it differs" },
      {
        codes: ["modified"],
        severity: "drift",
        means: "files that it brought were changed, deleted or made non-executable on the node",
      },
      EXISTS_REASON,
      {
        codes: ["local-files"],
        severity: "error",
        means: "the checkout has changed, untracked or ignored files, which a removal would lose",
      },
      ...PATH_OBSTACLES,
      IN_USE,
      NOT_OBSERVED,
    ],
  },
  schema,
  hasSideEffects: true,
  fillsPath: () => true,

  problems: ({ record }) => [...pathProblems(record.path), ...requiredWhenPresent(record, "repo", "commit")],
  claims: ({ path }) => [`checkout:${path}`],
  stands: ({ record }, facts) => checkoutOf(record, facts).commit !== undefined,
  removal: pathOwner.removal,
  queries: (record) => ({ ...pathQueries(record.path), probes: [query(record)] }),
  observe: ({ record }, facts) => {
    const { commit } = checkoutOf(record, facts);
    return commit === undefined ? null : { ...observePath(record.path, facts), commit };
  },
  compare: ({ record }, facts, context) =>
    onSafePath(
      record.path,
      facts,
      context,
      withKeptFiles(withSecretFiles(compare(record, facts, context), record, context), record.path, facts, context),
    ),
  actions: ({ record }, finding, facts) => {
    const { verb } = finding;
    const { path, repo = "", commit = "" } = record;
    if (verb === "remove") return singleAction(verb, [removeTree({ path })]);
    const secretFiles = (finding.params.unstashed as readonly string[] | undefined) ?? [];
    const isCheckout = checkoutOf(record, facts).commit !== undefined;
    return singleAction(verb, [
      ...prepareDirectory(record, isCheckout, facts),
      checkOut({ path, repo, commit, kept: keptFiles(finding), secretFiles }),
    ]);
  },
  describe: (record, { verb }) =>
    verb === "write"
      ? `${record.repo} at ${record.commit}${describeStated(record)}`
      : "with its local commits and stashes",
  seed: (node, { path }, isLeaving) => {
    if (!isLeaving) return;
    putDirectories(node, path);
    node.values.set(`git ${path}`, "unknown");
  },
};

function compare(record: GitRecord, facts: NodeFacts, context: CompareContext): Finding | null {
  const { commit, changed, notExecutable } = checkoutOf(record, facts);
  if (record.state === "absent" && commit === undefined) return null;
  const obstacle = directoryObstacle(record.path, facts, context);
  const found = facts.paths.get(record.path)?.found ?? null;
  if (obstacle !== null || commit === undefined || found === null) return obstacle ?? drifted("write", ["missing"]);
  if (record.state === "absent")
    return changed.length > 0 ? unsatisfiable("local-files", ...changed.slice(0, 3)) : drifted("remove", ["exists"]);
  if (commit !== record.commit) return drifted("write", ["commit"]);
  const modified = modifiedFiles(record.path, { changed, notExecutable }, context);
  if (modified !== null) return modified;
  const reasons = differingStated(record, found);
  return reasons.length === 0 ? null : drifted("write", reasons);
}

/** Adds the relative paths that must stay out of the stash. Files that a resource owns whole are never touched. */
function withSecretFiles(finding: Finding | null, { path }: GitRecord, context: CompareContext): Finding | null {
  if (finding?.verb !== "write") return finding;
  const unstashed = context.everyResource?.some(runsWithSecret)
    ? ["."]
    : resourcesBelow(path, context)
        .filter((one) => one.marked !== undefined && !ownsFile(one))
        .map((one) => `.${declaredPath(one)?.slice(path.length)}`);
  return unstashed.length === 0 ? finding : { ...finding, params: { ...finding.params, unstashed } };
}

/** A command can write its secret into any file. */
function runsWithSecret({ record, marked }: Declared): boolean {
  if (record.type !== "command") return false;
  const variables = Object.values(Reflect.get(record, "env") ?? {});
  return marked !== undefined || variables.some((value) => typeof value !== "string");
}
