import { AGING_KEYS, AGING_KINDS, readAgingLists } from "../../model/aging/aging-facts.ts";
import type { Board } from "../../model/document/board.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import type { NodePendingUpdates } from "../../output/text/pending-updates.ts";
import { escapeUnprintable } from "../../output/text/printable.ts";
import { truncateText } from "../../output/text/truncate-text.ts";
import { foldRollout } from "../../plan/rollout/fold-rollout.ts";
import { rolloutProgress } from "../../plan/rollout/notifications.ts";
import { FINAL_ROLLOUT_STATES, type Rollout, type RolloutNodeState } from "../../plan/rollout/rollout.ts";

type Labels = Readonly<Record<string, string>>;
interface Sample {
  readonly labels: Labels;
  readonly value: number;
}

export type MetricsFormat = "openmetrics" | "prometheus";

/** The histogram bucket boundaries, in seconds. */
const ROLLOUT_BUCKETS = [10, 60, 300, 1800, 7200, 43_200, 259_200];
const NODE_BUCKETS = [1, 5, 15, 60, 300, 1800];
const NODE_STATES: readonly RolloutNodeState[] = ["pending", "in_progress", "succeeded", "failed"];

/**
 * Renders deterministic metrics from the rollout logs, so that counters persist across runs. `metricProfileLookup` gives each
 * unit's `profile` label.
 *
 * OpenMetrics and Prometheus declare counters differently. Without a `format`, counters have no type, which is valid in
 * both.
 */
export function metricsText(
  { units, freeze }: Pick<Board, "units" | "freeze">,
  logs: ReadonlyMap<string, readonly RolloutEvent[]>,
  profileOf: (unit: string) => string,
  format?: MetricsFormat,
  updates: readonly NodePendingUpdates[] = [],
): string {
  const rollouts = [...logs]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([id, events]) => {
      const rollout = foldRollout(events);
      return rollout?.id === id ? [{ rollout, events, profile: profileOf(rollout.unit) }] : [];
    });
  const ended = rollouts.filter(({ rollout }) => hasEnded(rollout));
  const active = rollouts.filter(({ rollout }) => !hasEnded(rollout));
  const visits = rollouts.flatMap(({ events, profile }) => visitsIn(events).map((visit) => ({ ...visit, profile })));

  const labelsOf = ({ rollout: { strategy, state }, profile }: (typeof rollouts)[number]) => ({
    profile,
    strategy,
    status: state,
  });

  const profiles = [
    ...new Set([...units.map(({ unit }) => profileOf(unit)), ...rollouts.map(({ profile }) => profile)]),
  ];
  return [
    counter("rollcall_rollout_total", "Rollouts.", rollouts.map(labelsOf), format),
    histogram(
      "rollcall_rollout_duration_seconds",
      "Time from the first wave of a rollout to its end.",
      ROLLOUT_BUCKETS,
      ended.map((rollout) => ({
        labels: labelsOf(rollout),
        value: secondsBetween(rollout.events[0]?.at, rollout.rollout.lastAt),
      })),
    ),
    counter(
      "rollcall_rollout_node_upgrades_total",
      "Changes of single nodes.",
      visits.map(({ profile, status }) => ({ profile, status })),
      format,
    ),
    histogram(
      "rollcall_rollout_node_upgrade_duration_seconds",
      "Time that the change of a node took.",
      NODE_BUCKETS,
      visits.map(({ profile, status, seconds }) => ({ labels: { profile, status }, value: seconds })),
    ),
    gauge(
      "rollcall_rollout_active",
      "Rollouts that have not ended.",
      profiles.sort().map((profile) => ({
        labels: { profile },
        value: active.filter((upgrade) => upgrade.profile === profile).length,
      })),
    ),
    gauge(
      "rollcall_rollout_progress",
      "Share of the nodes of an active rollout that have it, from 0 to 1.",
      active.map(({ rollout, profile }) => {
        const { nodes, succeeded } = rolloutProgress(rollout);
        return { labels: { profile, rollout_id: rollout.id }, value: Number((succeeded / nodes).toFixed(3)) };
      }),
    ),
    gauge(
      "rollcall_rollout_node_phase",
      "Nodes of an active rollout in each phase.",
      active.flatMap(({ rollout, profile }) =>
        NODE_STATES.map((phase) => ({
          labels: { profile, rollout_id: rollout.id, phase },
          value: [...rollout.nodes.values()].filter(({ state }) => state === phase).length,
        })),
      ),
    ),
    gauge(
      "rollcall_targets",
      "Nodes that should have a unit, by what is known of them.",
      units.flatMap(({ unit, applied, claimed, pending, not_for_me }) =>
        Object.entries({ applied, claimed, pending, not_for_me }).map(([state, nodes]) => ({
          labels: { unit, state },
          value: nodes.length,
        })),
      ),
    ),
    ...freezeGauges(freeze),
    ...agingGauges(units),
    ...(updates.length === 0 ? [] : updateGauges(updates)),
    "# EOF\n",
  ].join("");
}

function freezeGauges(freeze: Board["freeze"]): readonly string[] {
  const frozen = gauge("rollcall_frozen", "1 while the fleet is frozen.", [{ labels: {}, value: freeze ? 1 : 0 }]);
  if (freeze === undefined) return [frozen];
  const labels = { by: escapeUnprintable(freeze.by), reason: escapeUnprintable(truncateText(freeze.reason, 200)) };
  const value = freeze.until === null ? 0 : Date.parse(freeze.until) / 1000;
  return [
    frozen,
    gauge("rollcall_freeze_end_timestamp_seconds", "When the freeze ends, or 0 if it has no end.", [{ labels, value }]),
  ];
}

function agingGauges(units: Board["units"]): readonly string[] {
  const facts = units.flatMap((unit) => readAgingLists(unit).map((fact) => ({ ...fact, unit: unit.unit })));
  return AGING_KEYS.flatMap((key) => {
    const { metric, time } = AGING_KINDS[key];
    const samples = facts
      .filter(({ kind }) => kind === key)
      .map(({ unit, node, name, details }) => ({
        labels: { unit, node, name, ...metric.labels?.(details) },
        value: Date.parse(time(details)) / 1000,
      }));
    return samples.length === 0 ? [] : gauge(metric.name, metric.help, samples);
  });
}

/** A node without package lists has no count of updates, because a zero would claim that it is up to date. */
function updateGauges(nodes: readonly NodePendingUpdates[]): readonly string[] {
  const listed = nodes.filter(({ lists_at }) => lists_at !== null);
  const samples = (of: typeof nodes, value: (node: NodePendingUpdates) => number): readonly Sample[] =>
    of.map((node) => ({ labels: { node: node.node }, value: value(node) }));
  return [
    gauge(
      "rollcall_node_updates",
      "Pending package updates at the last audit.",
      samples(listed, ({ updates }) => updates),
    ),
    gauge(
      "rollcall_node_security_updates",
      "Pending security updates at the last audit.",
      samples(listed, ({ security }) => security),
    ),
    gauge(
      "rollcall_node_reboot_required",
      "1 if the node needed a reboot at the last audit.",
      samples(nodes, ({ reboot }) => Number(reboot)),
    ),
    gauge(
      "rollcall_node_package_lists_timestamp_seconds",
      "When the node fetched the lists that these counts come from, or 0 if it has none.",
      samples(nodes, ({ lists_at }) => (lists_at === null ? 0 : Date.parse(lists_at) / 1000)),
    ),
  ];
}

function hasEnded({ state }: Rollout): boolean {
  return FINAL_ROLLOUT_STATES.has(state) || state === "canceled" || state === "rolled_back";
}

/** Returns the status and duration of each finished node change in a rollout's events. */
function visitsIn(events: readonly RolloutEvent[]) {
  const begun = new Map<string, string>();
  return events.flatMap((event) => {
    if (event.event === "node-started") begun.set(event.node, event.at);
    if (event.event !== "node-succeeded" && event.event !== "node-failed") return [];
    const from = begun.get(event.node);
    if (from === undefined) return [];
    begun.delete(event.node);
    const status =
      event.event === "node-succeeded" ? "succeeded" : event.outcome === "rolled-back" ? "rolled_back" : "failed";
    return [{ status, seconds: secondsBetween(from, event.at) }];
  });
}

function secondsBetween(from: string | undefined, to: string): number {
  return from === undefined ? 0 : Math.max(0, Date.parse(to) - Date.parse(from)) / 1000;
}

function counter(name: string, help: string, of: readonly Labels[], format: MetricsFormat | undefined): string {
  const alike = [...Map.groupBy(of, formatLabels)].sort(([a], [b]) => (a < b ? -1 : 1));
  const family = format === "openmetrics" ? name.replace(/_total$/, "") : name;
  const type = format === undefined ? "" : `# TYPE ${family} counter\n`;
  return `# HELP ${family} ${help}\n${type}${alike.map(([labels, those]) => `${name}${labels} ${those.length}\n`).join("")}`;
}

function gauge(name: string, help: string, samples: readonly Sample[]): string {
  const lines = samples.map(({ labels, value }) => `${name}${formatLabels(labels)} ${value}\n`);
  return `# HELP ${name} ${help}\n# TYPE ${name} gauge\n${lines.join("")}`;
}

function histogram(name: string, help: string, buckets: readonly number[], samples: readonly Sample[]): string {
  const alike = [...Map.groupBy(samples, ({ labels }) => formatLabels(labels))].sort(([a], [b]) => (a < b ? -1 : 1));
  const lines = alike.flatMap(([letters, those]) => {
    const labels = those[0]?.labels ?? {};
    const sum = those.reduce((total, { value }) => total + value, 0);
    return [
      ...buckets.map((le) => {
        const count = those.filter(({ value }) => value <= le).length;
        return `${name}_bucket${formatLabels({ ...labels, le: le.toFixed(1) })} ${count}\n`;
      }),
      `${name}_bucket${formatLabels({ ...labels, le: "+Inf" })} ${those.length}\n`,
      `${name}_count${letters} ${those.length}\n`,
      `${name}_sum${letters} ${Number(sum.toFixed(3))}\n`,
    ];
  });
  return `# HELP ${name} ${help}\n# TYPE ${name} histogram\n${lines.join("")}`;
}

function formatLabels(labels: Labels): string {
  const pairs = Object.entries(labels).map(
    ([name, value]) => `${name}="${value.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("\n", "\\n")}"`,
  );
  return pairs.length === 0 ? "" : `{${pairs.join(",")}}`;
}
