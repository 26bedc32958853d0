import { loadDesired } from "../../../src/desired/load-desired.ts";
import { planComment } from "../../../src/features/plans/comment/plan-comment.ts";
import { planDocumentOf } from "../../../src/features/plans/plan-document-of.ts";
import { renderPlan } from "../../../src/features/plans/terminal/render-plan.ts";
import type { PlanDocument } from "../../../src/model/document/plan-document.ts";
import { FORGE_BODY_LIMIT } from "../../../src/model/github/forge.ts";
import { PLAIN } from "../../../src/output/text/colour.ts";
import { textFiles } from "../../support/desired/text-files.ts";
import { FRAME } from "../../support/features/plans/plan-comment-story.ts";
import { doorsOf } from "../../support/features/plans/plan-scenario.ts";
import { provedRecord } from "../../support/features/plans/proved-record.ts";

export type Files = Readonly<Record<string, string>>;

/** As the content of a changed file, this removes the file. */
export const GONE = "";

/** A fleet of two converged nodes. The files of a change override these. */
export const SETTLED: Files = {
  "roster/fleet.yaml": "version: 3\ngeneration: 41\nsecrets: { env: [API_TOKEN] }\n",
  "roster/nodes/web-01.yaml": "name: web-01\nclass: server\naddress: 203.0.113.10\nroles: [web]\n",
  "roster/nodes/web-02.yaml": "name: web-02\nclass: server\naddress: 203.0.113.11\nroles: [web]\n",
  "host-roles/web.yaml": `role: web
version: 1
description: The web.
resources:
  - { type: file, path: /etc/motd, content: "welcome\\n" }
`,
  "parcels/2026-01-fix/parcel.yaml": `id: 2026-01-fix
title: A draft.
kind: command
targets: [all]
apply: touch /var/lib/fixed
verify: test -e /var/lib/fixed
rollback: rm /var/lib/fixed
`,
};

export const NEXT = "version: 3\ngeneration: 42\nsecrets: { env: [API_TOKEN] }\n";

/** Plans a change, and returns what a reviewer sees in the pull request comment and in the terminal. */
export async function reviewed(
  change: Files,
  settled: Files = SETTLED,
): Promise<{ document: PlanDocument; comment: string; terminal: string }> {
  const { state, diagnostics } = loadDesired(textFiles(settled));
  if (state === null) throw new Error(JSON.stringify(diagnostics[0]));
  const head = Object.entries({ ...settled, "roster/fleet.yaml": NEXT, ...change });
  const scenario = {
    now: new Date("2026-11-30T10:00:00Z"),
    arguments: ["--base"],
    base: textFiles(settled),
    head: textFiles(Object.fromEntries(head.filter(([, text]) => text !== GONE))),
    observedState: provedRecord(state),
  };
  const answer = await planDocumentOf(doorsOf(scenario), { base: "base", scheduleMs: null });
  if ("refusal" in answer) throw new Error(answer.refusal.message);
  const { document } = answer;
  const comment = planComment(document, FRAME, FORGE_BODY_LIMIT);
  return { document, comment, terminal: renderPlan(document, PLAIN, { diff: true }) };
}
