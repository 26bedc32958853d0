import { expect, it } from "vitest";
import { withMaskedFailures } from "../../../../src/engine/node/masked.ts";
import { driftReport, type ObservedNode } from "../../../../src/engine/node/observe-node.ts";
import type { Transport } from "../../../../src/ports/transport.ts";
import { givenSecrets } from "../../../support/engine/given-secrets.ts";

/** The secret equals a role's name, so masking of the whole output would leave it in place. */
const secrets = givenSecrets({ "env:TOKEN": "postgres" });

it("withMaskedFailures masks secrets in connection errors, but not in a known_hosts line to add", async () => {
  const failure = { kind: "failure", outcome: "auth-failed", message: "no login as postgres" } as const;
  const silent = { observe: async () => failure, change: async () => failure, confirm: async () => failure };
  const heard = withMaskedFailures(silent as unknown as Transport, secrets);
  const answers = await Promise.all([
    heard.observe(...([] as unknown as Parameters<Transport["observe"]>)),
    heard.change(...([] as unknown as Parameters<Transport["change"]>)),
    heard.confirm(...([] as unknown as Parameters<Transport["confirm"]>)),
  ]);
  expect(answers).toEqual([failure, failure, failure].map((one) => ({ ...one, message: "no login as ***" })));
  const unknown = { kind: "failure", outcome: "host-key-unknown", message: "add: postgres ssh-ed25519 AAAA" } as const;
  const strange = withMaskedFailures({ observe: async () => unknown } as unknown as Transport, secrets);
  expect(await strange.observe(...([] as unknown as Parameters<Transport["observe"]>))).toEqual(unknown);
});

it("a drift report masks secrets in observed values, but not in node and role names", () => {
  const item = {
    host: "postgres",
    role: "postgres",
    severity: "drift",
    declared: null,
    resource: { type: "user", id: "user:postgres" },
    observed: { login: "postgres" },
    action_to_apply: { verb: "write", params: { from: "postgres" } },
  };
  const at = new Date(0);
  const work = { node: { name: "postgres" }, ignoredDrift: [] };
  const observed = { work, entries: [{ item }], startedAt: at, finishedAt: at } as unknown as ObservedNode;
  const { items, host } = driftReport(observed, { runId: "run", secrets }, { dryRun: true });
  expect(host).toBe("postgres");
  expect(items).toMatchObject([
    { host: "postgres", role: "postgres", observed: { login: "***" }, action_to_apply: { params: { from: "***" } } },
  ]);
});
