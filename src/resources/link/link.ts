import * as z from "zod";
import { directoryOf } from "../../kit/paths.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { absolutePath, boolean } from "../../model/scalar.ts";
import { putDirectories, putLink } from "../../simulation/files/file-operations.ts";
import { linkTarget } from "../../simulation/files/file-tree.ts";
import { replayPath } from "../../simulation/from-report.ts";
import { commonKeys, presenceSchema, singleLineSchema, withDefaultId } from "../common-keys.ts";
import type { CompareContext, ResourceFinding } from "../contract.ts";
import { driftFinding } from "../drift-finding.ts";
import { haveSameValuesExcept, requiredWhenPresent } from "../key-problems.ts";
import { pathWrite } from "../path-write.ts";
import { missingParentFinding, nonRegularFileFinding } from "../paths/path-comparison.ts";
import {
  EXISTS_REASON,
  IN_USE,
  MISSING_REASON,
  NOT_OBSERVED,
  PATH_IS_DIRECTORY_REASON,
  PATH_OBSTACLES,
} from "../paths/path-docs.ts";
import { pathOwnerHooks } from "../paths/path-owner.ts";
import { removablePathProblems } from "../paths/path-problems.ts";
import { observePath, pathQueries } from "../paths/regular-file.ts";
import { setLink } from "../paths/set-link.ts";
import { rejectUnsafePath } from "../paths/unsafe-path.ts";
import type { ResourceType } from "../resource-type.ts";
import { singleAction } from "../single-action.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";

const schema = z
  .strictObject({
    type: z.literal("link"),
    ...commonKeys,
    path: absolutePath.describe(
      "Absolute path of the link. Other resources must use the real path of anything below it.",
    ),
    target: singleLineSchema
      .optional()
      .describe("Where it points: absolute, or relative to the link's directory. It need not exist."),
    force: boolean.prefault("false").describe("true: also replace a regular file. A directory is never replaced."),
    state: presenceSchema,
  })
  .transform(withDefaultId);

type LinkSpec = z.output<typeof schema>;

export const link: ResourceType<LinkSpec> = {
  type: "link",
  summary: "A symbolic link, replaced atomically.",
  query: "lstat of all paths and their parent directories",
  docs: {
    requiredUnlessAbsent: ["target"],
    example: "- type: link\n  path: /etc/nginx/sites-enabled/shop\n  target: ../sites-available/shop",
    verbs: [
      { verb: "write", does: "creates a new link and renames it into place", params: { target: "as declared" } },
      { verb: "remove", does: "removes the link, never its target", params: {} },
    ],
    reasons: [
      MISSING_REASON,
      { codes: ["target"], severity: "drift", means: "it points elsewhere" },
      EXISTS_REASON,
      { codes: ["file-in-the-way"], severity: "error", means: "the path is a regular file; `force: true` replaces it" },
      PATH_IS_DIRECTORY_REASON,
      ...PATH_OBSTACLES.filter(({ codes }) => !codes.includes("link-in-the-way")),
      IN_USE,
      NOT_OBSERVED,
    ],
  },
  schema,
  state: ({ state }) => state,
  shownKeys: ["target"],
  problems: ({ spec }) => [...removablePathProblems(spec), ...requiredWhenPresent(spec, "target")],
  ...pathOwnerHooks,
  needs: ({ path, target = "" }) => ({ paths: [linkTarget(path, target)] }),
  agrees: (one, other) => haveSameValuesExcept(one, other, "force"),
  writes: ({ spec }) => [pathWrite(spec, { kind: "link", target: spec.target ?? "" })],
  queries: ({ path }) => pathQueries(path),
  observe: ({ spec }, facts) => observePath(spec.path, facts),
  compare: ({ spec }, facts, context) => rejectUnsafePath(spec.path, facts, context, compare(spec, facts, context)),
  actions: ({ spec: { path, target = "" } }, { verb }) =>
    singleAction(verb, [verb === "remove" ? { do: "remove-file", path } : setLink({ path, target })]),
  describe: ({ target }, { verb }) => (verb === "write" ? `→ ${target}` : ""),
  file: { path: ({ path }) => path, linkTarget: ({ target }) => target },
  content: { isGenerated: ({ target }) => target !== undefined },
  simulation: {
    seed: (node, { path }, isLeaving) => {
      if (!isLeaving) return;
      putDirectories(node, directoryOf(path));
      putLink(node, path, "/unknown");
    },
    replay: replayPath,
  },
};

function compare(
  { path, target, force, state }: LinkSpec,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const found = facts.paths.get(path)?.found;
  if (found === undefined) return unsatisfiableFinding("not-observed");
  if (found === null)
    return state === "absent"
      ? null
      : (missingParentFinding(path, facts, context) ?? driftFinding("write", ["missing"], { target }));

  if (found.type === "directory" || found.type === "other") return nonRegularFileFinding(found);
  if (found.type === "file" && !force) return unsatisfiableFinding("file-in-the-way");
  if (state === "absent") return driftFinding("remove", ["exists"]);
  return found.target === target ? null : driftFinding("write", ["target"], { target });
}
