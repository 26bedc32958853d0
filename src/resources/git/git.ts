import * as z from "zod";
import { sha256Hex } from "../../kit/digest.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { ProbeQuery } from "../../model/node/probe.ts";
import { probeAnswerLines } from "../../model/node/probe.ts";
import { absolutePath, account } from "../../model/scalar.ts";
import { FILE_FUNCTIONS } from "../../shell/functions/files.ts";
import { COPY_FUNCTIONS } from "../../shell/functions/saved-copies.ts";
import { defineOperation } from "../../shell/operations/contract.ts";
import { quoteWords } from "../../shell/text.ts";
import { defineProbe, setSimulatedValue } from "../../simulation/assumptions.ts";
import { putDirectories } from "../../simulation/files/file-operations.ts";
import { asCommand } from "../command/command-spec.ts";
import { commonKeys, hasNoPassword, presenceSchema, withDefaultId } from "../common-keys.ts";
import type { CompareContext, DeclaredResource, ResourceFinding } from "../contract.ts";
import { driftFinding } from "../drift-finding.ts";
import { requiredWhenPresent } from "../key-problems.ts";
import { pathWrite } from "../path-write.ts";
import asOwner from "../paths/as-owner.sh";
import { declaredPath, ownsFile } from "../paths/declared-path.ts";
import type { TreeChanges } from "../paths/filled-directory.ts";
import {
  DIRECTORY_CONTENT_PARAMS,
  describeDeclaredAttributes,
  directoryObstacle,
  guardedFiles,
  keptFiles,
  modifiedFiles,
  prepareDirectory,
  withKeptFiles,
} from "../paths/filled-directory.ts";
import guardScript from "../paths/guarded-files.sh";
import { differingDeclaredAttributes } from "../paths/path-comparison.ts";
import { EXISTS_REASON, IN_USE, MISSING_REASON, NOT_OBSERVED, PATH_OBSTACLES } from "../paths/path-docs.ts";
import { pathOwnerHooks } from "../paths/path-owner.ts";
import { removablePathProblems } from "../paths/path-problems.ts";
import { observePath, pathQueries } from "../paths/regular-file.ts";
import { resourcesBelow } from "../paths/resources-by-path.ts";
import { removeTree } from "../paths/tree-operations.ts";
import trees from "../paths/trees.sh";
import { rejectUnsafePath } from "../paths/unsafe-path.ts";
import { exportProxy, proxySchema } from "../proxy-key.ts";
import type { ResourceType } from "../resource-type.ts";
import { singleAction } from "../single-action.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import probeScript from "./checkouts.sh";
import script from "./git.sh";
import lineEndings from "./line-endings.sh";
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
      "The directory of the checkout. Untracked files in it are kept. Submodules are neither fetched nor compared.",
    ),
    commit: z
      .string()
      .regex(
        /^([0-9a-f]{40}|[0-9a-f]{64})$/,
        "must be a full commit hash; git ls-remote REPO NAME 'NAME^{}' prints that of a branch or tag on its last line",
      )
      .optional()
      .describe(
        "A full hash, so that the plan says exactly what will be there. For a tag or branch, look it up with `git ls-remote`.",
      ),
    proxy: proxySchema,
    owner: account.optional().describe("Owns the checkout and runs git. Default: root for a new directory."),
    group: account.optional().describe("The checkout's group. Default: root for a new directory."),
    state: presenceSchema,
  })
  .transform(withDefaultId);

type GitSpec = z.output<typeof schema>;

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

function query({ path, state }: Pick<GitSpec, "path" | "state">): ProbeQuery {
  return { probe: CHECKOUTS, key: `${state === "absent" ? "normal" : "no"} ${path}` };
}

function checkoutOf(
  spec: Pick<GitSpec, "path" | "state">,
  facts: NodeFacts,
): TreeChanges & { readonly commit: string | undefined } {
  const lines = probeAnswerLines(query(spec), facts);
  return {
    commit: lines.find((line) => line.startsWith(HEAD_LINE))?.slice(HEAD_LINE.length, 80),
    notExecutable: lines
      .filter((line) => line.startsWith(MODE_LINE))
      .map((line) => `${spec.path}/${unquoted(line.slice(MODE_LINE.length))}`),
    changed: lines
      .filter((line) => !line.startsWith("#"))
      .map((line) => `${spec.path}/${unquoted(line.replace(/^(1( \S+){7}|[?!]) /, ""))}`),
  };
}

/** Removes the quoting that git adds to a file name with a quote or a backslash. */
function unquoted(name: string): string {
  return name.startsWith('"') ? name.slice(1, -1).replace(/\\(["\\])/g, "$1") : name;
}

const functions = [FILE_FUNCTIONS, COPY_FUNCTIONS, asOwner, trees, guardScript, secretEdits, lineEndings, script];
const journalOf = (path: string): string => `git-${sha256Hex(path).slice(0, 16)}`;

const checkOut = defineOperation<{
  readonly path: string;
  readonly repo: string;
  readonly commit: string;
  readonly kept: readonly string[];
  readonly secretFiles: readonly string[];
  readonly guarded: readonly string[];
  readonly proxy: string | undefined;
}>("check-out", {
  shell: ({ path, repo, commit, kept, secretFiles, guarded, proxy }) =>
    `${exportProxy(proxy)}rc_my_check_out ${quoteWords(path, journalOf(path), repo, commit, kept.join("\n"), secretFiles.join("\n"), guarded.join("\n"))}`,
  functions,
  simulate: (node, { path, commit }) => setSimulatedValue(node, `git ${path}`, commit),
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
  shell: ({ path, kept }) => `rc_my_restore_checkout ${quoteWords(path, journalOf(path), kept.join("\n"))}`,
  functions,
  simulate: (node, { path, commit }) => setSimulatedValue(node, `git ${path}`, commit),
  inverse: () => [],
});

export const git: ResourceType<GitSpec> = {
  type: "git",
  summary: "A checkout of one commit of a git repository.",
  query: "lstat of the directories; one shell for each owner, which runs `git status` in that owner's checkouts",
  docs: {
    requiredUnlessAbsent: ["repo", "commit"],
    example:
      "- type: git\n  repo: https://git.example.org/shop.git\n  path: /srv/shop\n  commit: 4b1f0c2e9d7a35868c0de1f2a3b4c5d6e7f80912",
    verbs: [
      {
        verb: "write",
        does: "fetches the commit and checks it out; local edits go to `git stash`, or to `/var/lib/rollcall/checkout-edits` if the file may hold a secret",
        params: { ...DIRECTORY_CONTENT_PARAMS, unstashed: "the files that may hold secrets; `.` stands for all" },
      },
      { verb: "remove", does: "removes the directory, including local commits and stashes", params: {} },
    ],
    reasons: [
      MISSING_REASON,
      {
        codes: ["commit", "owner", "group"],
        severity: "drift",
        means: "the node has another value than the declared one",
      },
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
  state: ({ state }) => state,
  shownKeys: ["repo", "commit", "owner", "group"],

  problems: ({ spec }) => [...removablePathProblems(spec), ...requiredWhenPresent(spec, "repo", "commit")],
  assets: ({ path }) => [`checkout:${path}`],
  stands: ({ spec }, facts) => checkoutOf(spec, facts).commit !== undefined,
  leftover: { isInert: true },
  removal: pathOwnerHooks.removal,
  writes: ({ spec }) => [pathWrite(spec, { kind: "fetched", source: `${spec.repo} at ${spec.commit}`, isTree: true })],
  queries: (spec) => ({ ...pathQueries(spec.path), probes: [query(spec)] }),
  observe: ({ spec }, facts) => {
    const { commit } = checkoutOf(spec, facts);
    return commit === undefined ? null : { ...observePath(spec.path, facts), commit };
  },
  compare: ({ spec }, facts, context) =>
    rejectUnsafePath(
      spec.path,
      facts,
      context,
      withKeptFiles(withSecretFiles(compare(spec, facts, context), spec, context), spec.path, facts, context),
    ),
  actions: ({ spec }, finding, facts) => {
    const { verb } = finding;
    const { path, repo = "", commit = "" } = spec;
    if (verb === "remove") return singleAction(verb, [removeTree({ path })]);

    const secretFiles = (finding.params.unstashed as readonly string[] | undefined) ?? [];
    const isCheckout = checkoutOf(spec, facts).commit !== undefined;
    return singleAction(verb, [
      ...prepareDirectory(spec, isCheckout, facts),
      checkOut({
        path,
        repo,
        commit,
        kept: keptFiles(finding),
        secretFiles,
        guarded: guardedFiles(finding),
        proxy: spec.proxy,
      }),
    ]);
  },
  describe: (spec, { verb }) =>
    verb === "write"
      ? `${spec.repo} at ${spec.commit}${describeDeclaredAttributes(spec)}`
      : "with its local commits and stashes",
  sideEffects: { mayCreateAnything: true },
  file: { isFilled: () => true, path: ({ path }) => path, attributes: (spec) => spec },
  network: { urls: ({ repo, proxy }) => [repo, proxy] },
  simulation: {
    seed: (node, { path }, isLeaving) => {
      if (!isLeaving) return;
      putDirectories(node, path);
      node.values.set(`git ${path}`, "unknown");
    },
  },
};

function compare(spec: GitSpec, facts: NodeFacts, context: CompareContext): ResourceFinding | null {
  const { commit, changed, notExecutable } = checkoutOf(spec, facts);
  if (spec.state === "absent" && commit === undefined) return null;

  const obstacle = directoryObstacle(spec.path, facts, context);
  const found = facts.paths.get(spec.path)?.found ?? null;
  if (obstacle !== null || commit === undefined || found === null)
    return obstacle ?? driftFinding("write", ["missing"]);
  if (spec.state === "absent")
    return changed.length > 0
      ? unsatisfiableFinding("local-files", ...changed.slice(0, 3))
      : driftFinding("remove", ["exists"]);
  if (commit !== spec.commit) return driftFinding("write", ["commit"]);

  const modified = modifiedFiles(spec.path, { changed, notExecutable }, context);
  if (modified !== null) return modified;

  const reasons = differingDeclaredAttributes(spec, found);
  return reasons.length === 0 ? null : driftFinding("write", reasons);
}

/**
 * Adds to a finding the paths that may hold secrets and must stay out of the stash. Files that another resource owns
 * are never stashed anyway.
 */
function withSecretFiles(
  finding: ResourceFinding | null,
  { path }: GitSpec,
  context: CompareContext,
): ResourceFinding | null {
  if (finding?.verb !== "write") return finding;
  const unstashed = context.everyResource?.some(runsWithSecret)
    ? ["."]
    : resourcesBelow(path, context)
        .filter((resource) => resource.marked !== undefined && !ownsFile(resource))
        .map((resource) => `.${declaredPath(resource)?.slice(path.length)}`);
  return unstashed.length === 0 ? finding : { ...finding, params: { ...finding.params, unstashed } };
}

/** Returns whether a resource is a command that uses a secret, which it could write into any file. */
function runsWithSecret({ spec, marked }: DeclaredResource): boolean {
  const command = asCommand(spec);
  if (command === undefined) return false;
  const variables = Object.values(command.env ?? {});
  return marked !== undefined || variables.some((value) => typeof value !== "string");
}
