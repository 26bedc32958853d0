import type { NodeFacts } from "../../model/node/node-facts.ts";
import { mergeQueries } from "../../model/node/node-query.ts";
import { probeAnswerLines } from "../../model/node/probe.ts";
import type { OperationRollback } from "../../shell/operations/contract.ts";
import { defineOperation } from "../../shell/operations/contract.ts";
import { quote } from "../../shell/text.ts";
import { defineProbe } from "../../simulation/assumptions.ts";
import type { CompareContext, DeclaredResource, ResourceFinding } from "../contract.ts";
import { driftFinding } from "../drift-finding.ts";
import { requiredWhenPresent } from "../key-problems.ts";
import { warningFinding } from "../not-in-force.ts";
import { generatedFileWrite } from "../path-write.ts";
import { pathExistsOnNode } from "../paths/path-comparison.ts";
import {
  compareRegularFile,
  pathQueries,
  putRegularFile,
  REGULAR_FILE_REASONS,
  seedRegularFile,
} from "../paths/regular-file.ts";
import type { ResourceType } from "../resource-type.ts";
import { singleAction } from "../single-action.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { isSameValue } from "./kernel-value.ts";
import liveValues from "./live-values.sh";
import { conflictingValue, describeBootConflict, parameterFiles, SYSCTL_CONF } from "./sysctl-files.ts";
import type { SysctlSpec } from "./sysctl-spec.ts";
import { procPath, sysctlSchema } from "./sysctl-spec.ts";

const LIVE = defineProbe({
  name: "sysctl",
  script: liveValues,
  simulate: (node, path) => [node.values.get(path) ?? "unknown"],
});

function liveValue(path: string, facts: NodeFacts): string | undefined {
  return probeAnswerLines({ probe: LIVE, key: path }, facts)[0];
}

/** The probe's answer for a parameter that triggers an action, such as net.ipv4.route.flush. */
const WRITE_ONLY = "(write-only)";

/**
 * Pairs of parameters in which setting one zeroes the other. The kernel rejects zero for most, so a rollback sets the
 * counterpart instead.
 */
const EXCLUSIVE_PAIRS = [
  ["dirty_bytes", "dirty_ratio"],
  ["dirty_background_bytes", "dirty_background_ratio"],
  ["overcommit_kbytes", "overcommit_ratio"],
].map((pair) => pair.map((name) => `/proc/sys/vm/${name}`));

function coupledPaths(path: string): readonly string[] {
  return EXCLUSIVE_PAIRS.find((pair) => pair.includes(path)) ?? [path];
}

const setLive = defineOperation<{ readonly path: string; readonly value: string }>("set-sysctl", {
  shell: ({ path, value }) =>
    `[ -f ${quote(path)} ] || { rc_fail write-failed ${quote(`${path} does not exist; check the name, or load its module first`)}; return 1; }
printf '%s\\n' ${quote(value)} >${quote(path)} || [ "$(cat ${quote(path)})" = ${quote(value)} ] ||
if [ -w ${quote(path)} ]; then rc_fail write-failed ${quote(`the kernel does not accept "${value}" for ${path}`)}
else rc_fail read-only ${quote(`${path} is read-only; in a container, set it on the host`)}
fi`,
  simulate: (node, { path, value }) => {
    node.values.set(path, value);
    return null;
  },
  inverse: ({ path: changed }, facts): OperationRollback => {
    const path = coupledPaths(changed).find((candidate) => (liveValue(candidate, facts) ?? "0") !== "0") ?? changed;
    const value = liveValue(path, facts);
    return value === undefined || value === WRITE_ONLY ? [] : [{ phase: "path", operation: setLive({ path, value }) }];
  },
  flush: "itself",
});

function isStored(spec: SysctlSpec, facts: NodeFacts): boolean {
  return parameterFiles(spec).some(({ path }) => pathExistsOnNode(path, facts));
}

export const sysctl: ResourceType<SysctlSpec> = {
  type: "sysctl",
  summary: "A kernel parameter, set now and at every boot.",
  query: "one grep over /proc/sys; sha256sum of the files in /etc/sysctl.d",
  docs: {
    requiredUnlessAbsent: ["value"],
    example: "- type: sysctl\n  name: net.core.somaxconn\n  value: 1024",
    verbs: [
      {
        verb: "write",
        does: "sets the live value and writes `/etc/sysctl.d/zz-rollcall-NAME.conf`, or `zz-rollcall-0-NAME.conf` for a parameter that must be loaded before others",
        params: {},
      },
      { verb: "remove", does: "removes the file; the live value stays until the next boot", params: {} },
    ],
    reasons: [
      {
        codes: ["live-value"],
        severity: "drift",
        means:
          "the running kernel has another value; a parameter that resets others, such as net.ipv4.ip_forward, must come first",
      },
      {
        codes: ["boot-order"],
        severity: "drift",
        means: "its file is loaded after a parameter which it resets or limits",
      },
      { codes: ["overridden"], severity: "warn", means: "`/etc/sysctl.conf` has another value for it" },
      {
        codes: ["unknown-parameter"],
        severity: "error",
        means: "the kernel has no such parameter; check the name, or load its module first",
      },
      ...REGULAR_FILE_REASONS,
    ],
  },
  schema: sysctlSchema,
  state: ({ state }) => state,
  shownKeys: ["value"],
  problems: ({ spec }) => requiredWhenPresent(spec, "value"),
  assets: (spec) =>
    parameterFiles(spec)
      .map(({ path }) => `path:${path}`)
      .sort()
      .reverse(),
  stands: ({ spec }, facts) => isStored(spec, facts),
  removal: ({ name, state }) => (state === "absent" ? null : { name, state: "absent" }),
  writes: ({ spec }) => parameterFiles(spec).map(generatedFileWrite),
  queries: (spec) => ({
    ...mergeQueries(parameterFiles(spec).map(({ path }) => pathQueries(path, { hash: true }))),
    texts: [SYSCTL_CONF],
    probes: coupledPaths(procPath(spec)).map((key) => ({ probe: LIVE, key })),
  }),
  observe: ({ spec }, facts) => ({
    value: liveValue(procPath(spec), facts) ?? null,
    persistent: isStored(spec, facts),
  }),
  compare,
  actions: ({ spec }, { verb }, facts) => {
    const [file, ...former] = parameterFiles(spec);
    return singleAction(verb, [
      ...(verb === "remove" ? [] : [setLive({ path: procPath(spec), value: spec.value ?? "" })]),
      putRegularFile(file),
      ...former
        .filter(({ path }) => pathExistsOnNode(path, facts))
        .map((file) => putRegularFile({ ...file, content: null })),
    ]);
  },
  describe: ({ value }, { verb }) => (verb === "write" ? `= ${value}` : ""),
  disruption: { mayLockOut: ({ name }) => name.startsWith("net.") },
  simulation: { seed: (node, spec, isLeaving) => seedRegularFile(node, parameterFiles(spec)[0].path, isLeaving) },
};

function compare(
  { spec }: DeclaredResource<SysctlSpec>,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const found = parameterFiles(spec).findLast(({ path }) => pathExistsOnNode(path, facts)) ?? parameterFiles(spec)[0];
  const stored = compareRegularFile(found, facts, context);
  if (spec.state === "absent") return stored;

  const live = liveValue(procPath(spec), facts);
  if (live === undefined && !context.earlierDrift) return unsatisfiableFinding("unknown-parameter");

  const isLive = live === WRITE_ONLY || (live !== undefined && isSameValue(spec.name, spec.value ?? "", live));
  if (stored !== null || !isLive) return stored ?? driftFinding("write", ["live-value"]);

  const bootOrder = found.path === parameterFiles(spec)[0].path ? null : bootOrderFinding(spec, context);
  return bootOrder ?? conflictWarning(spec, facts);
}

/** Reports a parameter whose file has its other name, under which it is loaded too late. */
function bootOrderFinding(spec: SysctlSpec, { everyResource = [] }: CompareContext): ResourceFinding | null {
  const others = everyResource.flatMap((resource) =>
    resource.spec.type === spec.type ? (resource.spec as SysctlSpec) : [],
  );
  return describeBootConflict(spec, others) === null ? null : driftFinding("write", ["boot-order"]);
}

function conflictWarning(spec: SysctlSpec, facts: NodeFacts): ResourceFinding | null {
  const other = conflictingValue(spec, facts);
  return other === undefined
    ? null
    : warningFinding(
        "overridden",
        `${SYSCTL_CONF} sets it to ${other}, which sysctl --system applies last; remove that line`,
      );
}
