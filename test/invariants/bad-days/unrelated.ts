import { expect } from "vitest";
import { runAudit } from "../../../src/features/audit/audit.ts";
import { runCompact } from "../../../src/features/rollouts/history/observed.ts";
import { WHOLE_FLEET } from "../../../src/workspace/selectors.ts";
import type { Edits } from "../../support/github/team/memory-git.ts";
import { role } from "../../support/github/team/shop.ts";
import { MINUTE, type Team } from "../../support/github/team/team.ts";
import { movedNode, nodePath, nodesOf, placedNode, rebuild, renamedNode } from "./site.ts";

type Pick = <Item>(items: readonly Item[]) => Item;

/** Happens to the role `mail` or its nodes, which the site never reads. Returns what it was. */
type Unrelated = (team: Team, pick: Pick, word: string) => Promise<string>;

async function merge(team: Team, edits: Edits): Promise<void> {
  expect(team.merge(await team.open(edits))).toBe(true);
}

const onMailNode =
  (act: (team: Team, node: string, word: string) => Promise<string>): Unrelated =>
  (team, pick, word) => {
    const node = pick(nodesOf(team, "mail"));
    return node === undefined ? join(team, word) : act(team, node, word);
  };

async function join(team: Team, word: string): Promise<string> {
  await merge(team, placedNode(`mail-${word}`, ["mail"], "staging"));
  return `mail-${word} joins`;
}

const leave = onMailNode(async (team, node) => {
  await merge(team, { [nodePath(node)]: null });
  return `${node} leaves`;
});

/** The events that the law of Independence inserts, by their names in the table of events. */
export const UNRELATED: Readonly<Record<string, Unrelated>> = {
  roster: (team, pick, word) => (pick([true, false, false]) ? join(team, word) : leave(team, pick, word)),
  "node-renames": onMailNode(async (team, node, word) => {
    const { edits, merged } = renamedNode(team, node, `mail-${word}`);
    await merge(team, edits);
    merged();
    return `${node} is renamed`;
  }),
  stages: onMailNode(async (team, node) => {
    await merge(team, movedNode(team, node));
    return `${node} changes its stage`;
  }),
  rebuilds: onMailNode(async (team, node) => {
    rebuild(team, node);
    await runAudit(team.job("schedule", {}), { ...WHOLE_FLEET, nodes: [node] });
    return `${node} is rebuilt`;
  }),
  versions: async (team, pick, word) => {
    const count = pick([1, 1, 35, 35, 200]);
    for (let index = 0; index < count; index++) team.push(role("mail", { limit: `${word}-${index}` }));
    return `mail gets ${count} commits`;
  },
  compactions: async (team) => {
    const job = team.job("schedule", {});
    const store = () => Object.assign(job.store(), { reroot: (...words) => job.store().record(...words) });
    const options = { keepMs: 0, runId: "compaction", holder: "octocat", takeOver: null };
    expect((await runCompact({ ...job, store }, options)).exitCode).toBe(0);
    return "observed state is compacted";
  },
  skews: async (team, pick) => {
    team.skewMs = pick([5, 5, -5]) * MINUTE;
    return `the next job's clock is ${team.skewMs / MINUTE} minutes off`;
  },
};
