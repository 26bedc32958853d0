import * as z from "zod";
import type { StatedFact } from "../../model/aging/aging-facts.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import { absolutePath } from "../../model/scalar.ts";
import { setSimulatedValue } from "../../simulation/assumptions.ts";
import { commonKeys, presenceSchema, withDefaultId } from "../common-keys.ts";
import type { DeclaredResource, WrittenResource } from "../contract.ts";
import { driftFinding } from "../drift-finding.ts";
import type { ResourceType } from "../resource-type.ts";
import { singleAction } from "../single-action.ts";
import { installedMetricsFile, readLastCheck, SELF_CHECK_STATE, SIMULATED, setSelfCheck } from "./node-directory.ts";

const schema = z
  .strictObject({
    type: z.literal("self_check"),
    ...commonKeys,
    schedule: z
      .enum(["hourly", "daily", "weekly"], { error: "must be hourly, daily or weekly" })
      .default("weekly")
      .describe("How often the node checks itself."),
    metrics_file: absolutePath
      .refine((path) => path.endsWith(".prom"), "must end in .prom, or the node exporter ignores it")
      .optional()
      .describe("Where to write metrics for the textfile collector of the Prometheus node exporter."),
    state: presenceSchema,
  })
  .transform(withDefaultId);

type SelfCheckSpec = z.output<typeof schema>;

const TIMER = "rollcall-self-check.timer";
const TIMER_FILE = `/etc/systemd/system/${TIMER}`;
const SERVICE_FILE = "/etc/systemd/system/rollcall-self-check.service";

const SERVICE = `[Unit]
Description=Compare this node with what rollcall last verified
After=multi-user.target
ConditionPathExists=${STATE_DIRECTORY}/self-check/check

[Service]
Type=oneshot
ExecStart=/bin/sh ${STATE_DIRECTORY}/self-check/check
TimeoutStartSec=10min
Nice=10
`;

function timerText({ schedule }: SelfCheckSpec): string {
  return `[Unit]
Description=Compare this node with what rollcall last verified

[Timer]
OnCalendar=${schedule}
RandomizedDelaySec=10min
Persistent=true

[Install]
WantedBy=timers.target
`;
}

/** Role digests include the parts, so their form must not change. The script is not among them, and may. */
function expand(spec: SelfCheckSpec): readonly WrittenResource[] {
  const { type, id, schedule, metrics_file, state } = spec;
  const own = { type, id, schedule, metrics_file, state };
  if (state === "absent")
    return [
      { type: "systemd_unit", name: TIMER, state: "stopped", enabled: "false" },
      ...[TIMER_FILE, SERVICE_FILE].map((path): WrittenResource => ({ type: "file", path, state })),
      own,
    ];

  return [
    own,
    { type: "file", path: SERVICE_FILE, content: SERVICE },
    { type: "file", path: TIMER_FILE, content: timerText(spec) },
    { type: "systemd_unit", name: TIMER, state: "started", enabled: "true", unit_file: TIMER_FILE },
  ];
}

function declaredMetricsFile({ state, metrics_file = "" }: SelfCheckSpec): string | null {
  return state === "absent" ? null : metrics_file;
}

const PERIOD_HOURS: Readonly<Record<SelfCheckSpec["schedule"], number>> = { hourly: 1, daily: 24, weekly: 7 * 24 };

/** A check is overdue after two periods and a day, which leaves time for long runs and for a node that was switched off. */
function agingFacts({ spec }: DeclaredResource<SelfCheckSpec>, facts: NodeFacts): readonly StatedFact[] {
  const last = spec.state === "absent" ? null : readLastCheck(facts);
  if (last === null) return [];
  const overdueMs = last.sinceMs + (2 * PERIOD_HOURS[spec.schedule] + 24) * 3_600_000;
  if (last.nowMs < overdueMs) return [];
  const details = { since: new Date(last.sinceMs).toISOString() };
  return [{ kind: "self_checks", name: TIMER, details, overdue_at: new Date(overdueMs).toISOString() }];
}

export const selfCheck: ResourceType<SelfCheckSpec> = {
  type: "self_check",
  summary: "A systemd timer with which the node compares itself with what was last verified there.",
  query: "the settings and the last findings in /var/lib/rollcall/self-check",
  docs: {
    example: "- type: self_check\n  schedule: daily\n  metrics_file: /var/lib/prometheus/node-exporter/rollcall.prom",
    verbs: [
      {
        verb: "install",
        does: "installs the script; the timer and its service are resources of their own",
        params: {},
      },
      { verb: "remove", does: "removes the script, its report and its metrics", params: {} },
    ],
    reasons: [
      { codes: ["missing"], severity: "drift", means: "the node lacks the script" },
      { codes: ["content"], severity: "drift", means: "the node has another `metrics_file`" },
      { codes: ["present"], severity: "drift", means: "it is declared absent" },
    ],
  },
  schema,
  state: ({ state }) => state,
  shownKeys: ["schedule"],
  problems: () => [],
  assets: () => ["self_check:node"],
  stands: (_resource, facts) => installedMetricsFile(facts) !== null,
  removal: ({ state }) => (state === "absent" ? null : { state: "absent" }),
  // The metrics hold only numbers, but the file at that path is replaced.
  writes: ({ spec: { metrics_file: path, state } }) =>
    path === undefined || state === "absent"
      ? []
      : [{ path, effect: { kind: "script", script: "the metrics of self_check", payload: [] } }],
  queries: () => ({ ...NO_QUERIES, probes: [SELF_CHECK_STATE] }),
  observe: (_resource, facts) => {
    const found = installedMetricsFile(facts);
    return found === null ? null : { metrics_file: found };
  },
  compare: ({ spec }, facts) => {
    const found = installedMetricsFile(facts);
    const declared = declaredMetricsFile(spec);
    if (found === declared) return null;
    if (declared === null) return driftFinding("remove", ["present"]);
    return driftFinding("install", [found === null ? "missing" : "content"]);
  },
  actions: ({ spec }, { verb }) => singleAction(verb, [setSelfCheck({ metricsFile: declaredMetricsFile(spec) })]),
  composite: { expand },
  reporting: { agingFacts },
  simulation: {
    seed: (node, _spec, isLeaving) => {
      if (isLeaving) setSimulatedValue(node, SIMULATED, "");
    },
  },
};
