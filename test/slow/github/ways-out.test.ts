import { expect, it } from "vitest";
import type { MergeTrial } from "../../integration/features/github/merge/merge-trial.ts";
import { closeServers } from "../../support/github/forge-fixture.ts";
import {
  editFile,
  failsOn,
  fleetFile,
  MINUTE,
  noticesOf,
  PARCEL,
  roleFile,
  STAGES,
  stagedTrial,
  statusOf,
} from "./staged-trial.ts";

closeServers();

const dead = (node: string) => ({ faults: [{ node, fault: "unreachable" } as const] });
const NO_STAGES = { stages: [] };
const SECRET = { secrets: { env: ["PW"] } };
const SECRET_ROLE = {
  "host-roles/web.yaml":
    'role: web\nversion: 2\ndescription: Test.\nresources:\n  - { type: env, path: /etc/web.env, vars: { PW: { secret_ref: "env:PW" } } }\n',
};

interface State {
  /** Keys for fleet.yaml, and the files of the merged pull request. */
  readonly fleet?: object;
  readonly files?: object;
  /** The options of the merge run. They also hold for an override, which must work while the trouble lasts. */
  readonly run?: object;
  /** The options of runs after the trouble is over. */
  readonly repaired?: object;
  readonly later?: (trial: MergeTrial, number: number) => Promise<unknown>;
  /** Every comment that the status names. Each must make progress on its own. */
  readonly comments: readonly string[];
  readonly notifies: boolean;
}

const OVERRIDE = '/rollcall promote --reason "…"';

const STATES: Readonly<Record<string, State>> = {
  "a failed canary": {
    run: { faults: [failsOn("stg-01")] },
    comments: ["/rollcall retry role:web", "/rollcall revert"],
    notifies: true,
  },
  "a failed parcel": {
    fleet: { signatures: "off" },
    files: PARCEL,
    run: { faults: [failsOn("stg-01")] },
    comments: [
      "/rollcall retry parcel:fix",
      '/rollcall revert parcel:fix --reason "…"',
      "/rollcall rollback parcel:fix stg-01",
    ],
    notifies: true,
  },
  "a wait for approval": {
    fleet: { stages: [{ ...STAGES[0], soak: undefined }, STAGES[1]] },
    comments: ["/rollcall promote"],
    notifies: true,
  },
  "a soak": { fleet: { stages: [STAGES[0], { name: "production" }] }, comments: [OVERRIDE], notifies: false },
  "a dead staging node": { run: dead("stg-01"), comments: ["/rollcall reconcile", OVERRIDE], notifies: true },
  "a dead staging node that was marked down": {
    run: dead("stg-01"),
    later: async (trial, number) => {
      trial.mergeBranch((await trial.comment(number, '/rollcall down stg-01 --reason "psu"')).branch);
      await trial.reconcile(dead("stg-01"));
    },
    comments: ["/rollcall up stg-01", OVERRIDE],
    notifies: true,
  },
  "a staging node that was edited during the soak": {
    later: async (trial) => {
      editFile(trial, "stg-01", "edited\n");
      trial.nowMs += 31 * MINUTE;
      await trial.audit();
      await trial.reconcile({ isScheduled: true });
    },
    comments: ["/rollcall apply stg-01", OVERRIDE],
    notifies: true,
  },
  "a node that does not answer": {
    fleet: NO_STAGES,
    run: dead("web-01"),
    comments: ["/rollcall audit web-01", '/rollcall down web-01 --reason "…"'],
    notifies: false,
  },
  "a pause": {
    later: (trial, number) => trial.comment(number, "/rollcall pause"),
    comments: ["/rollcall resume role:web"],
    notifies: true,
  },
  "a cancellation": {
    later: (trial, number) => trial.comment(number, "/rollcall cancel"),
    comments: ["/rollcall start role:web"],
    notifies: true,
  },
  "a missing secret": {
    fleet: SECRET,
    files: SECRET_ROLE,
    repaired: { secrets: { "env:PW": "first-value" } },
    comments: ["/rollcall reconcile"],
    notifies: true,
  },
  "a time outside rollout.hours": {
    fleet: { rollout: { hours: "Sat,Sun 09:00-17:00 UTC" } },
    run: { isScheduled: true },
    comments: ["/rollcall reconcile"],
    notifies: false,
  },
  "a time outside a parcel's window": {
    fleet: { ...NO_STAGES, signatures: "off" },
    files: {
      ...PARCEL,
      "parcels/fix/parcel.yaml": PARCEL["parcels/fix/parcel.yaml"].replace("{", '{"window":"Sun 02:00-04:00 UTC",'),
    },
    comments: ["/rollcall apply parcel:fix"],
    notifies: false,
  },
  "an exhausted time limit": { run: { budgetMs: 0 }, comments: ["/rollcall reconcile"], notifies: false },
};

const commentsIn = (text: string) => [
  ...new Set([...text.matchAll(/`(\/rollcall [^`]*)`/g)].map(([, comment]) => comment)),
];
const progressOf = (status: string) => status.replace(/^(<|\*\*next).*$/gm, "");

it.each(
  Object.entries(STATES).flatMap(([name, state]) => state.comments.map((comment) => [name, comment, state] as const)),
)(
  "after %s, the pull request names %s, which makes progress",
  async (_name, comment, {
    fleet = {},
    files = roleFile("web", 2, "two"),
    run = {},
    repaired = {},
    later,
    comments,
    notifies,
  }) => {
    const trial = await stagedTrial(fleet);
    const number = trial.mergeFiles({ ...fleetFile(3, fleet), ...files });
    await trial.reconcile(run);
    await later?.(trial, number);
    const before = statusOf(trial, number);
    expect(commentsIn(before), before).toEqual(comments);
    // Logs are not masked for a public page, so they have no comment.
    expect(before).not.toMatch(/(?<!\/|Its logs, in a terminal: `)rollcall [a-z]/);
    expect(noticesOf(trial, number).length > 0).toBe(notifies);

    const options = /promote|down/.test(comment) ? run : repaired;
    const { exitCode, reply, branch } = await trial.follow(number, comment.replace("…", "decided in chat"), options);
    expect(exitCode, reply).toBe(0);
    if (branch !== null) trial.mergeBranch(branch);
    const last = await trial.reconcile({ ...options, isScheduled: branch === null });
    // A parcel that was rolled back fails each run until main withdraws it.
    expect(last.result.exitCode, last.text).toBe(comment.includes("rollback parcel:") ? 1 : 0);
    expect(progressOf(statusOf(trial, number))).not.toBe(progressOf(before));
  },
);

it("an audit lists a rotated secret as waiting for promotion, and the rollout's issue names the secret", async () => {
  const trial = await stagedTrial(SECRET);
  const [first, second] = ["first-value", "second-value"].map((value) => ({ secrets: { "env:PW": value } }));
  const number = trial.mergeFiles({ ...fleetFile(3, SECRET), ...SECRET_ROLE });
  await trial.reconcile(first);
  await trial.follow(number, '/rollcall promote --reason "first install"', first);
  await trial.audit(second);
  await trial.reconcile(second);
  const { body } = await trial.audit({ ...second, ...dead("stg-01") });
  expect(body).not.toContain("Changed on the node");
  expect(body).toMatch(/Not rolled out yet.*`web-01`.*new value of the secret env:PW/s);
  await trial.audit(second);
  const issue = trial.openIssues().find(({ title }) => title.startsWith("Rollout"));
  expect(issue?.body).toContain("new value of the secret env:PW");
  expect(statusOf(trial, number)).toContain("Rollout: applied");
  expect((await trial.comment(issue?.number ?? 0, "/rollcall promote")).exitCode).toBe(0);
  trial.nowMs += 30 * MINUTE;
  await trial.reconcile(second);
  expect(trial.openIssues()).toEqual([]);
});

it("an audit names comments for a manual change and for a node that does not answer", async () => {
  const trial = await stagedTrial();
  editFile(trial, "web-01", "edited\n");
  const { number, body } = await trial.audit(dead("stg-01"));
  expect(body).not.toMatch(/(?<!\/)rollcall [a-z]/);
  const comments = commentsIn(body);
  expect(comments).toEqual(
    expect.arrayContaining(['/rollcall down stg-01 --reason "…"', "/rollcall keep web-01 file:/etc/site"]),
  );
  // After the repair, there is no edit left to read or keep.
  for (const comment of comments.toSorted((a, b) => Number(a.includes("apply")) - Number(b.includes("apply")))) {
    const { exitCode, reply } = await trial.follow(number, comment);
    expect(exitCode, reply).toBe(comment.includes("check") ? 1 : 0);
  }
  expect((await trial.audit()).body).toBe("");
});

it("a run does not claim that all answering nodes are applied while a stage waits", async () => {
  const trial = await stagedTrial();
  const number = trial.mergeFiles({ ...fleetFile(3), ...roleFile("web", 2, "two"), ...roleFile("app", 2, "two") });
  await trial.reconcile();
  await trial.comment(number, '/rollcall promote role:app --reason "urgent"');
  const { run } = await trial.reconcile(dead("web-01"));
  expect(run.summaries.at(-1)).toContain("waiting for the next stage: role:web; no answer from web-01**");
});
