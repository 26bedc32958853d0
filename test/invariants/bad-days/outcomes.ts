import type { Team } from "../../support/github/team/team.ts";

const NODE_GROUP = / {2}([\w -]+)(: (?:version|commit|unreachable).*\n(?: {4}.*\n)*)/g;
const NODE_GROUPS = new RegExp(`^(?:${NODE_GROUP.source})+`, "gm");

/** Nodes share their lines if their stages got a release with the same commit, which an unrelated merge changes. */
function byNode(groups: string): string {
  const lines = [...groups.matchAll(NODE_GROUP)].flatMap(([, nodes, rest]) =>
    nodes.split(" ").map((node) => node + rest),
  );
  return lines.sort().join("");
}

const RESTORED = /^(?: +[\w -]+: restored version .*\n)+/gm;

function restoredByNode(groups: string): string {
  const lines = [...groups.matchAll(/ +([\w -]+)(: .*\n)/g)].flatMap(([, nodes, rest]) =>
    nodes.split(" ").map((node) => node + rest),
  );
  return lines.sort().join("");
}

/** The number of a pull request decides where these paragraphs wrap. */
const WRAPPED = /^( +)(?:Held by|next:) .*(?:\n\1(?!next:)\S.*)*/gm;

/** These lines of a run sum up all roles, or only show progress. */
const SHARED_LINE = /mail|^up to date|^generation \d|^\s*[\w-]+$/;

/** What a history has meant for the site, in a form that the numbers of commits and pull requests do not enter. */
export class Outcomes {
  readonly lines: string[] = [];
  readonly #team: Team;
  readonly #names = new Map<string, string>();

  constructor(team: Team) {
    this.#team = team;
  }

  /** Gives an issue or pull request of the story a name that inserted ones do not shift. */
  name(number: number): void {
    if (!this.#names.has(`#${number}`)) this.#names.set(`#${number}`, `#own${this.#names.size + 1}`);
  }

  add(what: string, text: string): void {
    const plain = text
      .replace(NODE_GROUPS, byNode)
      .replace(/next:\s*/g, "")
      .replace(/<!--.*?-->|<sub>.*?<\/sub>|\(https:\S+\)|rollcall\/revert-\S+/g, "")
      .replace(/\d{4}-\d\d-\d\d[ T]\d\d:\d\d(:[\d.]+)?(Z| UTC)?/g, "TIME")
      .replace(/\b[0-9a-f]{7,64}\b/g, "ID")
      .replace(/\bgeneration \d+( → \d+)?|generation: \d+/g, "generation")
      .replace(/#\u200b?(\d+)/g, (_, number) => this.#names.get(`#${number}`) ?? "#foreign")
      .replace(/ +/g, " ");
    this.lines.push(`${what}: ${plain}`);
  }

  /** Adds the parts of a text that speak of the site. */
  addMentions(what: string, text: string): void {
    const whole = text.replace(WRAPPED, (lines) => lines.replace(/\n +/g, " ")).replace(RESTORED, restoredByNode);
    const lines = whole.split("\n").filter((line) => /role.?`?web|web-\d|stg-\d/.test(line) && !SHARED_LINE.test(line));
    this.add(what, lines.map((line) => line.trim()).join("\n"));
  }

  /** Adds the headline of a pull request's plan, and its diffs. */
  addPlan(number: number): void {
    const lines = this.#team.plan(number).split("\n");
    this.add("plan", lines.filter((line) => /^(### |[-+]\w)/.test(line)).join("\n"));
  }
}
