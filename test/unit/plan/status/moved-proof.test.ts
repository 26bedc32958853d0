import { expect, it } from "vitest";
import { parcelProofStatus } from "../../../../src/plan/status/proof-status.ts";
import { MACHINE, marker, NO_RECORD, report, stateOf } from "../../../support/plan/recorded.ts";

it.each([
  ["nobody has met it there", "192.0.2.9:22", "unread"],
  ["it is that machine", "192.0.2.1:22", "valid"],
])(
  "a parcel applied at a node's old address counts only once the new address has been checked: %s",
  (_what, address, kind) => {
    const unit = "parcel:2026-11";
    const markers = [marker({ unit, address: "192.0.2.9:22" })];
    const observedState = {
      ...NO_RECORD,
      states: new Map([["web-01", { v: 8 as const, node: "web-01", machine_id: MACHINE, markers }]]),
      reports: new Map([["web-01", report({ address, digests: {}, against: {} })]]),
    };
    const [node] = stateOf({ "web-01": {} }, {}).nodes;
    if (node === undefined) throw new Error("there is no node");
    const { digest = "" } = markers[0] ?? {};
    const standing = parcelProofStatus(unit, digest, node, {
      observedState,
      ignores: () => undefined,
    });
    expect(standing.kind).toBe(kind);
  },
);
