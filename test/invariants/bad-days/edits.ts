import type { Edits } from "../../support/github/team/memory-git.ts";
import { PRODUCTION, role, STAGING } from "../../support/github/team/shop.ts";
import type { Team } from "../../support/github/team/team.ts";
import type { FleetEvent } from "../fleet-events.ts";
import type { Change, Oracle } from "./oracle.ts";
import {
  ACCOUNTS,
  CONF,
  encrypted,
  MANIFEST,
  movedNode,
  nodePath,
  rebuild,
  renamedNode,
  replaced,
  SETTINGS,
  webNode,
  withSetting,
} from "./site.ts";

/** The files of one pull request. A change that the oracle can follow to the nodes has `change`. */
export interface Draft {
  readonly name: string;
  readonly edits: Edits;
  readonly change?: Change;
  /** Is called when it is merged. */
  readonly merged?: () => void;
  /** Happens instead of a pull request. */
  readonly happens?: () => void;
}

export const DEFECTS = [...Object.keys(SETTINGS), "deleted line", "added file"];
/** What else happens to the site, each with its kind of event. */
export const NOISE: Readonly<Record<string, FleetEvent>> = {
  setting: "versions",
  bot: "versions",
  "other role": "versions",
  rotation: "secrets",
  offboarding: "offboardings",
  "new node": "roster",
  "leaving node": "roster",
  "renamed node": "node-renames",
  "moved node": "stages",
  "rebuilt node": "rebuilds",
};
/** These touch what was rolled back, and correct nothing. */
export const DISGUISES = ["comment", "indentation", "renamed file", "renamed addition"];

const EXTRA = /^ {2}- \{ type: file, path: \/etc\/web\.extra.*\n/m;

/** Writes the pull requests of one history. */
export class Author {
  readonly team: Team;
  readonly oracle: Oracle;
  readonly pick: <Item>(items: readonly Item[]) => Item;
  #words = 0;

  constructor(team: Team, oracle: Oracle, pick: Author["pick"]) {
    this.team = team;
    this.oracle = oracle;
    this.pick = pick;
  }

  /** Gives a setting a new value, deletes the line `guard`, or adds a file. */
  change(kind: string, isBad: boolean): Draft {
    const { team } = this;
    const word = `w${++this.#words}`;
    const hasWord = (text: string) => new RegExp(`\\b${word}\\b`).test(text);
    const draft = (edits: Edits, isIn = hasWord) => ({
      name: `${isBad ? "bad" : "good"} ${kind}`,
      edits,
      change: { number: 0, kind, isIn, isBad },
    });
    if (kind === "deleted line")
      return draft(replaced(team, CONF, "guard=on\n", ""), (text) => !text.includes("guard=on"));
    if (kind !== "added file") return draft(withSetting(team, kind, word));
    const entry = `  - { type: file, path: /etc/web.extra, content: ${word} }\n`;
    return draft(replaced(team, MANIFEST, "resources:\n", `resources:\n${entry}`));
  }

  /** Returns the kinds of change that leave every earlier defect as it is. */
  untouched(kinds: readonly string[]): string[] {
    return kinds.filter((kind) => !this.oracle.changes.some((one) => one.isBad && one.kind === kind));
  }

  /** Corrects a defect by hand. */
  correction({ kind }: Change): Draft {
    const { team } = this;
    const name = `correction of ${kind}`;
    if (kind === "deleted line") return { name, edits: replaced(team, CONF, "backends=", "guard=on\nbackends=") };
    if (kind === "added file") return { name, edits: replaced(team, MANIFEST, EXTRA, "") };
    return this.change(kind, false);
  }

  /** Returns somebody else's pull request. */
  noise(name: string): Draft {
    const { team, oracle } = this;
    const word = `w${++this.#words}`;
    switch (name) {
      case "setting":
        return this.change(this.pick(this.untouched(Object.keys(SETTINGS))), false);
      case "bot":
        return this.change(
          this.pick([...this.untouched(["app", "proxy"]), ...this.untouched(["timeout"])]) ?? "",
          false,
        );
      case "other role":
        return { name, edits: role("api", { limit: word }) };
      case "new node":
        return { name, edits: webNode(`web-1${this.#words}`, this.pick(["staging", "production"])) };
      case "rotation":
        return { name, edits: encrypted(team, `secret-${word}-`), merged: () => (oracle.password = `secret-${word}-`) };
      case "offboarding":
        return this.#offboarding();
      case "leaving node":
      case "renamed node":
      case "moved node":
      case "rebuilt node":
        return this.#changeOfNode(name);
      case "comment":
        return { name, edits: replaced(team, CONF, /^( *release=\S+).*$/m, `$1 # ${word}x`) };
      case "indentation":
        return { name, edits: replaced(team, CONF, "timeout=", " timeout=") };
      case "renamed file":
        return { name, edits: replaced(team, MANIFEST, /path: \/etc\/web\w*\.conf/, `path: /etc/web${word}.conf`) };
      default:
        return { name, edits: replaced(team, MANIFEST, /web\.extra, content: (\w+)/, "web.extra2, content: $1 more") };
    }
  }

  #offboarding(): Draft {
    const { team, oracle } = this;
    const account = ACCOUNTS.find((one) => !oracle.offboarded.includes(one)) ?? "";
    const edits = replaced(team, MANIFEST, `name: ${account} }`, `name: ${account}, state: absent }`);
    return { name: "offboarding", edits, merged: () => oracle.offboarded.push(account) };
  }

  /** The first node of each stage stays, so that both stages always have one. */
  #changeOfNode(kind: string): Draft {
    const { team, oracle } = this;
    const node = this.pick(oracle.nodes.filter((one) => one !== STAGING && one !== PRODUCTION[0]));
    const name = `${kind} ${node}`;
    if (node === undefined) return { name, edits: {} };
    if (kind === "leaving node") return { name, edits: { [nodePath(node)]: null } };
    if (kind === "moved node") return { name, edits: movedNode(team, node), merged: () => oracle.moved(node) };
    if (kind === "rebuilt node") return { name, edits: {}, happens: () => rebuild(team, node) };
    const to = `web-2${this.#words}`;
    const { edits, merged } = renamedNode(team, node, to);
    return { name, edits, merged: () => [merged(), oracle.renamed(node, to)] };
  }
}
