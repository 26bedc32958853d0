import { type PageView, pageView } from "../../../../src/features/board/page/page-view.ts";
import type { Board } from "../../../../src/model/document/board.ts";
import { markerId } from "../../../../src/model/observed/marker.ts";
import { boardOf } from "../../../../src/plan/fleet/board.ts";
import { COMMIT, NOW, SimulatedFleet } from "../../plan/fleet/simulated-run.ts";
import { heartbeat, item, report, stateOf } from "../../plan/recorded.ts";

const MAIN = { source: "main", branch: "origin/main", commit: COMMIT, unmerged: false } as const;
const SAID = { by: "octocat", at: "2026-11-06" };

const role = (description: string, path: string, more: object = {}) => ({
  description,
  resources: [{ type: "file", path, content: "one\n" }],
  ...more,
});

export function viewOf({ state, observedState }: SimulatedFleet): PageView {
  return pageView(state, observedState, boardOf(state, observedState, NOW, MAIN), NOW);
}

/** Six nodes that cover every status: a failed canary, an unreachable node, drift, a claim and a node that declines. */
export function troubledFleet(text = "no route to host"): SimulatedFleet {
  const host = role("Base system", "/etc/motd", { version: "4" });
  const roles = {
    host,
    edge: role("Edge proxy", "/etc/edge", { version: "8" }),
    database: role("PostgreSQL", "/etc/db", { version: "3" }),
    seen: role("Taken in from the old machines", "/etc/old", { mode: "observe" }),
  };
  const declines = [{ unit: "role:edge", reason: `no desktop session ${text}`, ...SAID }];
  const nodes = {
    "web-01": { roles: ["host", "edge"] },
    "web-02": { roles: ["host", "edge"] },
    "web-03": { roles: ["host", "edge", "seen"] },
    "db-01": { roles: ["host", "database"], class: "database" },
    "db-02": { roles: ["host", "database"], class: "database" },
    "desk-01": { roles: ["host", "edge"], class: "desktop", declines },
  };
  const fleet = new SimulatedFleet(stateOf(nodes, roles));
  const alive = heartbeat({ observed_at: "2026-11-30T09:10:00Z" });
  const beats = new Map(Object.keys(nodes).map((name) => [name, alive]));
  fleet.observedState = { ...fleet.observedState, heartbeats: beats };
  fleet.run({ fails: (unit, node) => unit === "role:edge" && node === "web-01" });
  const away = heartbeat({
    observed_at: "2026-11-29T07:00:00Z",
    failing_since: "2026-11-29T08:00:00Z",
    outcome: "unreachable",
    message: text,
  });
  const marker = fleet.observedState.states.get("web-02")?.markers.find(({ unit }) => unit === "role:host");
  if (marker === undefined) throw new Error("web-02 has not proved role:host");
  const items = [
    item({
      host: "web-02",
      role: "host",
      declared: { path: "/etc/motd" },
      resource: { type: "file", id: `file:/etc/motd${text}` },
    }),
  ];
  const changed = report({
    node: "web-02",
    digests: { "role:host": marker.digest },
    against: { "role:host": markerId(marker) },
    items,
  });
  fleet.observedState = {
    ...fleet.observedState,
    heartbeats: new Map([...beats, ["db-02", away]]),
    reports: new Map([["web-02", changed]]),
  };
  return fleet;
}

/** The fleet in the README's picture: everything is applied, and someone has edited one file. */
export function mostlyHealthyFleet(): SimulatedFleet {
  const roles = {
    host: role("Base system", "/etc/motd", { version: "12" }),
    firewall: role("Firewall", "/etc/nftables.conf", { version: "3" }),
    lb: role("Load balancer", "/etc/haproxy/haproxy.cfg", { version: "7" }),
    shop: role("The shop", "/etc/nginx/conf.d/shop.conf", { version: "41" }),
    postgresql: role("PostgreSQL", "/etc/postgresql/shop.conf", { version: "5" }),
    backup: role("Nightly backup", "/etc/backup.env", { version: "2" }),
  };
  const nodesOf = (kind: string, count: number, ...own: string[]) =>
    Array.from({ length: count }, (_, index) => [
      `${kind}-0${index + 1}`,
      { class: kind, roles: ["firewall", ...own] },
    ]);
  const nodes = Object.fromEntries([
    ...nodesOf("lb", 2, "lb"),
    ...nodesOf("web", 4, "shop"),
    ...nodesOf("db", 2, "postgresql", "backup"),
  ]);
  const fleet = new SimulatedFleet(stateOf(nodes, roles));
  const alive = heartbeat({ observed_at: "2026-11-30T09:10:00Z" });
  const heartbeats = new Map(Object.keys(nodes).map((name) => [name, alive]));
  fleet.observedState = { ...fleet.observedState, heartbeats };
  fleet.run();
  const marker = fleet.observedState.states.get("web-03")?.markers.find(({ unit }) => unit === "role:shop");
  if (marker === undefined) throw new Error("web-03 has not verified role:shop");
  const path = "/etc/nginx/conf.d/shop.conf";
  const resource = { type: "file", id: `file:${path}` } as const;
  const edited = report({
    node: "web-03",
    digests: { "role:shop": marker.digest },
    against: { "role:shop": markerId(marker) },
    items: [
      item({ host: "web-03", role: "shop", declared: { path }, resource, discovered_at: "2026-11-30T09:10:00Z" }),
    ],
  });
  fleet.observedState = { ...fleet.observedState, reports: new Map([["web-03", edited]]) };
  return fleet;
}

const CLASSES = { kiosk: 5200, gateway: 2600, web: 900, api: 600, worker: 480, db: 180, desk: 40 };

/** 10,000 nodes and 30 units, with a site outage, scattered failures and a half-finished rollout. */
export function largeView(): PageView {
  const names = Object.entries(CLASSES).flatMap(([kind, count]) =>
    Array.from({ length: count }, (_, index) => {
      const site = ["ams", "ber", "lis", "osl", "waw"][Math.floor((index * 5) / count)];
      return { kind, index, node: `${kind}-${site}-${String(index + 1).padStart(4, "0")}` };
    }),
  );
  const silent = new Set(
    names.filter(({ index, node }) => node.includes("-waw-") && index % 10 < 2).map(({ node }) => node),
  );
  const base = viewOf(troubledFleet());
  const [like] = base.board.units;
  const [nodeLike] = base.nodes;
  const [rollout] = base.rollouts.filter(({ over }) => !over);
  if (like === undefined || nodeLike === undefined || rollout === undefined) throw new Error("nothing to copy");
  const kinds = Object.keys(CLASSES);
  const units = Array.from({ length: 30 }, (_, at) => {
    const unit = `role:service-${String(at + 1).padStart(2, "0")}`;
    const targets = names.filter(({ kind }) => at < 3 || kinds.indexOf(kind) === at % 7);
    const fails = (index: number): boolean => at % 10 === 0 && index % 211 === 7;
    const pending = targets.flatMap(({ node, index }): Board["units"][number]["pending"] => {
      const since = "2026-11-30T04:10:00Z";
      if (silent.has(node) && index % 20 < 10)
        return [
          {
            node,
            reason: "unreachable",
            since,
            detail: "unreachable: no route to host",
            advice: [{ do: "check", nodes: [node] }],
          },
        ];
      if (fails(index))
        return [
          {
            node,
            reason: "failed",
            since,
            detail: "not-converged: libqt6 is missing",
            advice: [{ do: "retry", unit, nodes: [node] }],
          },
        ];
      return at === 7 && index > 2600
        ? [{ node, reason: "due", since: null, detail: "", advice: [{ do: "reconcile" }] }]
        : [];
    });
    const behind = new Set(pending.map(({ node }) => node));
    const applied = targets.map(({ node }) => node).filter((node) => !behind.has(node));
    const standing = pending.length === 0 ? ("applied" as const) : ("failed" as const);
    const grades = { transition: applied.length, "already-true": 0 };
    const next = { kind: "nothing" as const, detail: "", advice: [] };
    return {
      ...like,
      unit: unit as typeof like.unit,
      title: `Service ${at + 1}`,
      standing,
      behind: behind.size > 0,
      targets: targets.length,
      applied,
      pending,
      grades,
      next,
      rollout: null,
    };
  });
  const states = new Map(names.map(({ node }) => [node, [] as { unit: string; state: "applied" | "pending" }[]]));
  for (const { unit, applied, pending } of units) {
    for (const node of applied) states.get(node)?.push({ unit, state: "applied" });
    for (const { node } of pending) states.get(node)?.push({ unit, state: "pending" });
  }
  const nodes = names.map(({ kind, node }) => {
    const there = (states.get(node) ?? []).map((one) => ({
      ...one,
      reason: null,
      detail: "",
      advice: [],
      last_applied: null,
    }));
    return {
      ...nodeLike,
      node,
      class: kind,
      contact: silent.has(node) ? ("unreachable" as const) : ("ok" as const),
      units: there,
    };
  });
  const away = [...silent].map((node) => ({
    node,
    reason: "unreachable" as const,
    since: "2026-11-30T04:10:00Z",
    detail: "unreachable: no route to host",
    advice: [{ do: "check", nodes: [node] }],
    behind: [],
  }));
  return { ...base, nodes, silent: away, board: { ...base.board, units, silent: away } };
}
