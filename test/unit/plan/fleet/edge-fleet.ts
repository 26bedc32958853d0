import { SimulatedFleet } from "../../../support/plan/fleet/simulated-run.ts";
import { stateOf } from "../../../support/plan/recorded.ts";

/** A fleet with one role, `edge`, on three nodes, one of which is in another class. */
export const edge = { edge: { resources: [{ type: "file", path: "/etc/edge", content: "one\n" }] } };
export const node = (more: object = {}) => ({ roles: ["edge"], ...more });
export const three = { "web-01": node(), "web-02": node(), "desk-01": node({ class: "desktop" }) };

export const fleet = (nodes: Readonly<Record<string, object>>, roles: Readonly<Record<string, object>> = edge) =>
  new SimulatedFleet(stateOf(nodes, roles));
