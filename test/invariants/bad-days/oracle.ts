import { expect } from "vitest";
import type { Team } from "../../support/github/team/team.ts";
import { MANIFEST, nodesOf, stageOf } from "./site.ts";

/** What one pull request changed, as its author knows it. */
export interface Change {
  number: number;
  readonly kind: string;
  /** Returns whether the files of a node or of the repository contain the change. */
  readonly isIn: (text: string) => boolean;
  readonly isBad: boolean;
}

/** Judges a history by git and the nodes alone. It knows what the people meant, and none of rollcall's rules. */
export class Oracle {
  readonly changes: Change[] = [];
  readonly offboarded: string[] = [];
  password = "first-password";
  readonly #team: Team;
  readonly #passwords = new Map<object, Set<string>>();
  readonly #installed = new Set();
  readonly #removedAccounts = new Set<string>();
  /** The bad changes that were rolled back, each with the nodes that still had it when last seen. */
  readonly #banned = new Map<Change, Set<string>>();

  /** What main had at each approval, and what nodes had when they came to production. */
  readonly #approved = new Set([""]);
  readonly #needsApproval: boolean;

  constructor(team: Team, needsApproval: boolean) {
    this.#team = team;
    this.#needsApproval = needsApproval;
  }

  /** The machines of the site. A renamed one is listed under its present name. */
  get nodes(): string[] {
    return nodesOf(this.#team, "web");
  }

  textOn(node: string): string {
    const names = this.#team.nodes.get(node)?.files.list("/etc") ?? [];
    const paths = [...names.filter((name) => name.startsWith("web")).map((name) => `/etc/${name}`), STACK];
    return paths.map((path) => this.#team.read(node, path) ?? "").join("\n");
  }

  get declared(): string {
    return Object.values(this.#team.git.files()).join("\n");
  }

  nodesWith(change: Change): string[] {
    return this.nodes.filter((node) => this.textOn(node).includes("release=") && change.isIn(this.textOn(node)));
  }

  /** The bad changes that main still has. */
  get defects(): Change[] {
    return this.changes.filter(({ isBad, isIn }) => isBad && isIn(this.declared));
  }

  ban(change: Change): void {
    this.#banned.set(change, new Set(this.nodesWith(change)));
  }

  isBanned(change: Change): boolean {
    return this.#banned.has(change);
  }

  approve(): void {
    this.#approved.add(this.#versionIn(this.declared));
  }

  moved(node: string): void {
    this.#approved.add(`${node} ${this.#versionIn(this.textOn(node))}`);
  }

  renamed(from: string, to: string): void {
    for (const one of [...this.#approved]) if (one.startsWith(`${from} `)) this.#approved.add(one.replace(from, to));
    for (const nodes of this.#banned.values()) if (nodes.delete(from)) nodes.add(to);
  }

  /** Runs after every job. Nothing that has left a node for a good reason may return to it. */
  watch(): void {
    for (const [change, before] of this.#banned) {
      const now = this.nodesWith(change);
      expect(
        now.filter((node) => !before.has(node)),
        `the rolled-back #${change.number} has reached nodes`,
      ).toEqual([]);
      this.#banned.set(change, new Set(now));
    }
    for (const node of this.nodes.filter((name) => this.#team.nodes.has(name))) {
      this.#watchPassword(node);
      this.#watchVersion(node);
      for (const name of this.offboarded) {
        const key = `${node} ${name}`;
        if (!this.#hasAccount(node, name)) this.#removedAccounts.add(key);
        else expect(this.#removedAccounts.has(key), `${name} is back on ${node}`).toBe(false);
      }
    }
  }

  /** Checks a branch that rollcall has prepared. */
  judgeRevert(files: Readonly<Record<string, string>>): void {
    const text = Object.values(files).join("\n");
    for (const name of this.offboarded)
      expect(files[MANIFEST], `the revert lets ${name} in again`).toContain(`name: ${name}, state: absent`);
    const secret = "roster/secrets/password.age";
    expect(files[secret], "the revert undoes a rotation").toBe(this.#team.git.files()[secret]);
    const restored = [...this.#banned.keys()].filter(({ isIn }) => isIn(text) && !isIn(this.declared));
    expect(restored, "the revert restores a rolled-back release").toEqual([]);
  }

  /** Checks the fleet after the people have followed all advice. */
  judgeEnd(): void {
    for (const change of this.changes) {
      const isDeclared = change.isIn(this.declared);
      expect(change.isBad && isDeclared, `main still has #${change.number}`).toBe(false);
      expect(this.nodesWith(change).length > 0, `#${change.number} on the nodes, as in main`).toBe(isDeclared);
    }
    for (const node of this.nodes) {
      expect(this.textOn(node), node).toContain(`password=${this.password}`);
      expect(
        this.offboarded.filter((name) => this.#hasAccount(node, name)),
        node,
      ).toEqual([]);
    }
  }

  /** Names the changes in a text, apart from those that only some nodes get. */
  #versionIn(text: string): string {
    const shared = this.changes.filter(({ kind }) => kind !== "disk" && kind !== "tier");
    return shared.flatMap(({ isIn, number }) => (isIn(text) ? `#${number}` : [])).join();
  }

  /** A machine never loses the site, and in production it has only what someone has approved. */
  #watchVersion(node: string): void {
    const [machine, text] = [this.#team.nodes.get(node), this.textOn(node)];
    if (!text.includes("release="))
      return void expect(this.#installed.has(machine), `${node} has lost the site`).toBe(false);
    this.#installed.add(machine);
    if (!this.#needsApproval || stageOf(this.#team, node) !== "production") return;
    const version = this.#versionIn(text);
    const isApproved = this.#approved.has(version) || this.#approved.has(`${node} ${version}`);
    expect(isApproved, `${node} has ${version}, which nobody approved`).toBe(true);
  }

  #watchPassword(node: string): void {
    const value = /password=(\S+)/.exec(this.textOn(node))?.[1];
    if (value === undefined) return;
    const seen = this.#passwords.get(this.#team.nodes.get(node)) ?? new Set<string>();
    expect(seen.has(value) && [...seen].at(-1) !== value, `${node} has an earlier password again`).toBe(false);
    this.#passwords.set(this.#team.nodes.get(node), seen.add(value));
  }

  #hasAccount(node: string, name: string): boolean {
    return this.#team.nodes.get(node)?.accounts.has(name) === true;
  }
}

const STACK = "/opt/shop/compose.yaml";
