import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { parse } from "yaml";
import { expectState, readMarks } from "./expect-state.ts";
import type { Site, WorkingTree } from "./site.ts";

const FIXTURE = join(import.meta.dirname, "../../fixtures/team");

export interface Chapter {
  readonly chapter: string;
  /** Whether the chapter's changes interrupt the site. In any other, every request must succeed. */
  readonly losesRequests?: boolean;
  /** Whether real nodes play it outside the deep tier too. */
  readonly isSampled?: boolean;
  readonly steps: readonly Record<string, never>[];
}

export function readChapters(): readonly Chapter[] {
  return parse(readFileSync(join(FIXTURE, "quarter.yaml"), "utf8"));
}

/** Reads all files below a directory, by their relative paths. */
export function readTree(directory: string): Record<string, string> {
  const paths = readdirSync(directory, { recursive: true, encoding: "utf8" }).toSorted();
  const files = paths.filter((path) => statSync(join(directory, path)).isFile());
  return Object.fromEntries(files.map((path) => [path, readFileSync(join(directory, path), "utf8")]));
}

const STATUS = /<!-- rollcall:status .*<!-- rollcall:status-end -->/s;

/** Plays the steps of the reference team on a site, and collects what the team reads. */
export class Quarter {
  /** The numbers of the pull requests, by their names in the steps. */
  readonly pulls = new Map<string, number>();
  readonly #site: Site;
  #texts = new Map<string, string>();
  #marks;

  constructor(site: Site) {
    this.#site = site;
  }

  /** Plays one chapter. Returns its plans and statuses by the names of their golden files. */
  async play({ steps, losesRequests = false }: Chapter): Promise<ReadonlyMap<string, string>> {
    this.#texts = new Map();
    this.#marks = await readMarks(this.#site);
    await this.#site.takeLostRequests();

    for (const step of steps) await this.#take(step);

    const lost = await this.#site.takeLostRequests();
    if (!losesRequests) expect(lost, "requests through the load balancer have failed").toEqual([]);
    return this.#texts;
  }

  async #take(step): Promise<void> {
    const site = this.#site;
    if (step.open) return this.#open(step);
    if (step.merge) return this.#merge(step.merge);
    if (step.close) return site.close(this.#numberOf(step.close));
    if (step.comment) return this.#comment(step);
    if (step.status) return this.#keep(step.status, step.as, this.#statusOf(step.status));
    if (step.cut) return site.machine(step.cut).cut();
    if (step.heal) return site.machine(step.heal).heal();
    if (step.expect) return this.#expect(step.expect);
    if (!step.needsReboot) throw new Error(`unknown step ${JSON.stringify(step)}`);

    for (const name of step.needsReboot) await site.machine(name).requireReboot();
  }

  async #open({ open: name, title, edits, reverts }): Promise<void> {
    const branch = reverts ? await this.#prepareRevert(reverts) : name;
    if (!reverts)
      await this.#site.pushBranch(branch, title, async (tree) => {
        for (const edit of edits) await this.#edit(tree, edit);
      });

    this.pulls.set(name, await this.#site.open(branch, title));
    this.#keep(name, "plan", this.#planOf(name));
  }

  async #prepareRevert(name: string): Promise<string> {
    const reply = await this.#comment({ comment: "/rollcall revert", on: name });
    return /\/compare\/main\.\.\.([^?]+)\?/.exec(reply)?.[1] ?? expect.fail(reply);
  }

  async #edit(tree: WorkingTree, edit): Promise<void> {
    if (edit.run) return tree.rollcall(edit.run.match(/"[^"]*"|\S+/g).map((word) => word.replaceAll('"', "")));
    if (edit.copy) {
      for (const [file, write] of Object.entries(readTree(join(FIXTURE, edit.copy))))
        await this.#edit(tree, { file, write });
      return;
    }

    const { file, write, append, before, insert, replace = before } = edit;
    if (write !== undefined) return tree.write(file, this.#withAddresses(file, write));
    if (append !== undefined) return tree.write(file, tree.read(file) + append);

    expect(tree.read(file), file).toContain(replace);
    const replacement = before === undefined ? edit.with : insert + before;
    tree.write(
      file,
      tree.read(file).replace(replace, () => replacement),
    );
  }

  #withAddresses(file: string, text: string): string {
    const machine = () => this.#site.machine(/([^/]+)\.yaml$/.exec(file)[1]);
    return text
      .replace("$network", this.#site.network)
      .replace("$address", () => machine().address)
      .replace("$ipv4", () => machine().ipv4);
  }

  async #merge(name: string): Promise<void> {
    await this.#site.merge(this.#numberOf(name));
    this.#keep(name, "merged", this.#statusOf(name));
  }

  async #comment({ comment, on }): Promise<string> {
    const { isAccepted, reply } = await this.#site.comment(this.#numberOf(on), comment);
    expect(isAccepted, `${comment}\n${reply}`).toBe(true);
    return reply;
  }

  async #expect({ says = {}, omits = {}, ...state }): Promise<void> {
    for (const [name, phrases] of Object.entries(says))
      for (const phrase of phrases) expect(this.#statusOf(name)).toContain(phrase);
    for (const [name, phrases] of Object.entries(omits))
      for (const phrase of phrases) expect(this.#statusOf(name)).not.toContain(phrase);

    this.#marks = await expectState(this.#site, state, this.#marks);
  }

  #keep(name: string, moment: string, text: string): void {
    const position = [...this.pulls.keys()].indexOf(name) + 1;
    // Nobody sees the marks, and their digests change with every new field of the plan.
    const visible = text.replace(/^<!--.*-->$\n?/gm, "").trim();
    this.#texts.set(`${String(position).padStart(2, "0")}-${name}.${moment}.md`, `${visible}\n`);
  }

  #numberOf(name: string): number {
    return this.pulls.get(name) ?? expect.fail(`no step has opened ${name}`);
  }

  #planOf(name: string): string {
    const comments = this.#site.comments(this.#numberOf(name));
    return comments.find((body) => body.startsWith("<!-- rollcall:plan")) ?? expect.fail(`${name} has no plan`);
  }

  #statusOf(name: string): string {
    return STATUS.exec(this.#planOf(name))?.[0] ?? "(no status)";
  }
}
