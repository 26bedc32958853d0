import { textContent } from "../../../src/model/text-content.ts";
import { MergeTrial } from "../../integration/features/github/merge/merge-trial.ts";

export const MINUTE = 60_000;

export const STAGES = [
  { name: "staging", match: ["label:env=staging"], soak: "30m" },
  { name: "production", approval: "manual" },
];

export const fleetFile = (generation: number, more: object = {}) => ({
  "roster/fleet.yaml": `version: 3\ngeneration: ${generation}\n${Object.entries({
    counters: "written",
    stages: STAGES,
    ...more,
  })
    .map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`)
    .join("")}`,
});

const nodeFile = (name: string, env: string) =>
  `name: ${name}\nclass: server\naddress: ${name}.example.org\nroles: [web, app]\nlabels: { env: ${env} }\n`;

export const roleFile = (name: "web" | "app", version: number, content: string) => ({
  [`host-roles/${name}.yaml`]: `role: ${name}\nversion: ${version}\ndescription: Test.\nresources:\n  - type: file\n    path: /etc/${name === "web" ? "site" : name}\n    content: "${content}\\n"\n`,
});

/** A fleet with two roles that are applied on a staging node and a production node. */
export async function stagedTrial(more: object = {}): Promise<MergeTrial> {
  const trial = await MergeTrial.of(["stg-01", "web-01"], {
    "roster/fleet.yaml": "version: 3\ncounters: written\ngeneration: 1\n",
    "roster/nodes/stg-01.yaml": nodeFile("stg-01", "staging"),
    "roster/nodes/web-01.yaml": nodeFile("web-01", "production"),
    ...roleFile("web", 1, "one"),
    ...roleFile("app", 1, "one"),
  });
  await trial.reconcile();
  trial.commit(fleetFile(2, more), "Add stages");
  await trial.reconcile({ accept: "the test adds stages" });
  return trial;
}

export const failsOn = (name: string) =>
  ({
    node: name,
    fault: "effect-fails",
    step: 0,
    operation: 0,
    code: "command-failed",
    detail: "no room @octocat",
    done: false,
  }) as const;

export const statusOf = (trial: MergeTrial, number: number): string =>
  /<!-- rollcall:status .*<!-- rollcall:status-end -->/s.exec(trial.comments(number)[0] ?? "")?.[0] ?? "";

export const noticesOf = (trial: MergeTrial, number: number): readonly string[] =>
  trial.comments(number).filter((body) => body.startsWith("<!-- rollcall:action -->"));

/** Edits /etc/site on a node, as a person who logs in would. */
export function editFile(trial: MergeTrial, node: string, text: string): void {
  const files = trial.nodes.get(node)?.files;
  files?.put("/etc/site", { ...files.get("/etc/site"), content: textContent(text) });
}

export const PARCEL = {
  "parcels/fix/parcel.yaml": JSON.stringify({
    id: "fix",
    title: "Fix",
    targets: ["all"],
    apply: "touch /srv/fixed",
    verify: "test -e /srv/fixed",
    rollback: "rm /srv/fixed",
  }),
  "parcels/fix/registration.yaml": JSON.stringify({
    generation: "3",
    by: "octocat",
    at: "2026-11-30",
    targets: ["stg-01", "web-01"],
  }),
};
