import * as z from "zod";
import { abbreviateList } from "../../kit/text.ts";
import { formatCommand } from "../../model/next-step.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { describeRunningCode } from "../../model/node/running-code.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import { RUNNING_CODE_QUERY, readRunningCode } from "../../shell/queries/running-code.ts";
import { hasKeptValidation, keptOrDeclared } from "../../shell/services/kept-validations.ts";
import { DNF5_REASON, refuseDnf5 } from "../dnf5.ts";
import { driftFinding } from "../drift-finding.ts";
import { NOT_OBSERVED } from "../paths/path-docs.ts";
import type { ResourceType } from "../resource-type.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { hasOversizedResult, readPatchResult, resultPaths, testedVersions } from "./patch-result.ts";
import type { PatchSpec } from "./patch-spec.ts";

/**
 * The maximum length of the evidence, which observed state limits to 4,000 characters. The node keeps the full list.
 */
const EVIDENCE_LENGTH = 3500;

const SHOWN_PACKAGES = 5;

/** These lines of a receipt also appear in the output of the run. */
const REMARK =
  /^(restarted: |removed: |no longer running: |newly running: |configuration to merge: |security updates kept back|no source |not downgraded |new microcode |old kernels )/;

/**
 * The `patch` resource type. The node writes a receipt once no eligible update is left and dpkg is clean. Later checks
 * read only the receipt, so new updates do not reopen the parcel.
 */
export const patch: ResourceType<PatchSpec> = {
  type: "patch",
  summary: "Installs the package updates that are available now, once.",
  query: "the receipt that the node wrote when no update was left",
  docs: {
    example: "",
    verbs: [
      {
        verb: "run",
        does: "refreshes the package lists and installs updates",
        params: {
          run: "which updates",
          unvalidated:
            "the roles whose validators are replaced by those that the node has kept, because it has another version",
        },
      },
    ],
    reasons: [
      { codes: ["not-patched"], severity: "drift", means: "the patch has not finished on the node" },
      {
        codes: ["too-many-packages"],
        severity: "error",
        means: "the package list exceeds 256 KiB, so later stages cannot be held to it",
      },
      DNF5_REASON,
      NOT_OBSERVED,
    ],
  },
  schema: z.custom<PatchSpec>(() => false),
  problems: () => [],
  writes: () => [],
  assets: () => [],
  stands: () => true,
  removal: () => null,
  queries: (spec) => ({
    ...NO_QUERIES,
    paths: [receiptPath(spec), ...resultPaths(spec)].map((path) => ({ path, hash: false, entries: false })),
    texts: [receiptPath(spec), ...resultPaths(spec)],
    probes: [RUNNING_CODE_QUERY],
  }),
  observe: ({ spec }, facts) => ({ finished: Boolean(facts.paths.get(receiptPath(spec))?.found) }),
  compare: ({ spec }, facts, { appliedRoles }) => {
    const fact = facts.paths.get(receiptPath(spec));
    if (fact === undefined) return unsatisfiableFinding("not-observed");
    if (fact.found !== null) return hasOversizedResult(spec, facts) ? unsatisfiableFinding("too-many-packages") : null;

    const except = spec.exclude.length === 0 ? "" : ` except ${spec.exclude.join(", ")}`;
    const limit = spec.onlyTested?.hasEarlierStage ? ", in the versions that earlier stages have" : "";
    const run = `install ${spec.updates} updates${except}${limit}`;

    // A validator from a version that has not reached the node is not approved for it, and may need that version's files.
    const waiting = (spec.services ?? []).flatMap(({ unit, role, validate }) =>
      appliedRoles?.has(role) === false && (validate !== null || hasKeptValidation(unit, facts)) ? role : [],
    );
    const unvalidated = waiting.length === 0 ? undefined : [...new Set(waiting)];
    return refuseDnf5(driftFinding("run", ["not-patched"], { run, unvalidated }), facts);
  },
  actions: ({ spec }, { params }, facts) => {
    const {
      receipt,
      updates,
      exclude,
      timeoutMs,
      onlyTested,
      services,
      mayReboot,
      autoremove,
      attempt,
      earlierResults = [],
    } = spec;
    const limit = onlyTested?.hasEarlierStage ? { tested: testedVersions(earlierResults, facts) } : {};

    const unvalidated = (params.unvalidated as readonly string[] | undefined) ?? [];
    const units = services?.map(({ unit, role, validate }) => ({
      unit,
      validate: unvalidated.includes(role) ? keptOrDeclared(unit, ":") : validate,
    }));

    const restarts = units === undefined ? {} : { restarts: units, mayReboot };
    const operation = {
      do: "patch-packages",
      receipt,
      updates,
      exclude,
      ...limit,
      ...restarts,
      ...(autoremove && { autoremove }),
      ...(attempt && { attempt }),
    } as const;
    return [{ name: "patch", operations: [operation], timeoutMs, undo: null }];
  },
  describe: ({ services }) => {
    const names = [...new Set(services?.map(({ unit }) => unit.name))];
    return names.length === 0 ? "" : `may restart ${abbreviateList(names)}`;
  },
  parcel: {
    forVisit: (spec, { earlierResults = [], isResumed = false }) => ({
      ...spec,
      ...(spec.onlyTested && { earlierResults }),
      attempt: { isResumed },
    }),
    patchResult: ({ spec }, facts) => readPatchResult(spec, facts),
    evidence: ({ spec }, facts) =>
      [...describeOldCode(spec, facts), ...receiptLines(spec, facts)].join("; ").slice(0, EVIDENCE_LENGTH),
  },
  reporting: {
    remarks: ({ spec }, facts) => [
      ...describeInstalled(receiptLines(spec, facts)),
      ...receiptLines(spec, facts).filter((line) => REMARK.test(line)),
      ...describeOldCode(spec, facts),
    ],
  },
};

/** A receipt starts with the number of changed packages, and ends with the first of them. */
function describeInstalled(receipt: readonly string[]): readonly string[] {
  const count = Number(/^(\d+) changed/.exec(receipt[0] ?? "")?.[1] ?? 0);
  const shown = receipt
    .flatMap((line) => /^(\S{1,100}) \S+ -> (\S{1,100})$/.exec(line)?.slice(1).join("=") ?? [])
    .slice(0, SHOWN_PACKAGES);
  const more = count > shown.length ? ` and ${count - shown.length} more` : "";
  return shown.length === 0 ? [] : [`installed: ${shown.join(" ")}${more}`];
}

/** Describes what the node still runs in a version that has been replaced. */
function describeOldCode({ services }: PatchSpec, facts: NodeFacts): readonly string[] {
  const running = readRunningCode(facts);
  const advice =
    services === null
      ? "a patch with `restart: if-needed` restarts declared services"
      : `a restart of those may be unsafe, so replace them with \`${formatCommand("reboot", "NODE")}\``;

  const hasStaleService = [...running.stale, ...running.possiblyStale].some((name) => name.endsWith(".service"));
  return [
    ...(facts.identity.rebootRequired ? ["reboot required"] : []),
    ...describeRunningCode(running),
    ...(hasStaleService ? [advice] : []),
  ];
}

function receiptLines(spec: PatchSpec, { texts }: NodeFacts): readonly string[] {
  return new TextDecoder()
    .decode(texts.get(receiptPath(spec)) ?? new Uint8Array())
    .trim()
    .split("\n");
}

function receiptPath({ receipt }: PatchSpec): string {
  return `${STATE_DIRECTORY}/${receipt}/done`;
}
