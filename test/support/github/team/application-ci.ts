import { expect } from "vitest";
import type { JobTrigger } from "../../../../src/features/releases/application.ts";
import { type ReleaseOptions, runRelease } from "../../../../src/features/releases/release.ts";
import { releaseFailure } from "../../../../src/features/releases/release-result.ts";
import { textContent } from "../../../../src/model/text-content.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { type Trial, trial } from "../forge-fixture.ts";
import { RELEASE_APP, RELEASE_PERMISSIONS } from "../release-routes.ts";
import type { Edits, MemoryGit } from "./memory-git.ts";
import { all, node, role, settings } from "./shop.ts";
import { HOUR, MINUTE, type RunOptions, Team } from "./team.ts";

export const MANIFEST = "host-roles/shop.yaml";
export const COMPOSE = `services:
  app:
    image: shop/app:\${TAG}
    restart: always
    command: [serve, "\${COLOR}"]
    healthcheck: { test: /ready }
    volumes: ["data:/data"]
volumes: { data: {} }
`;
export const SHOP = `role: shop
description: Test.
resources:
  - type: compose
    name: shop
    source: shop
    holds_data: []
    env:
      TAG: "0"
      COLOR: red
      KEY: { secret_ref: "env:SHOP_KEY" }
`;
const NODES = ["stg-01", "web-01"];

export const fleetSettings = (more: object = {}, github: object = {}): Edits =>
  settings({
    stages: [],
    secrets: { env: ["SHOP_KEY"] },
    github: { allow_comments: ["rollback"], ...github },
    ...more,
  });

/** Commits of the application are numbers. Each descends from the lower ones of its hundred. */
export const commitOf = (build: number): string => String(build).padEnd(40, "a");

interface Job extends Partial<ReleaseOptions>, RunOptions {
  /** Builds the tip of the fleet's own repository. */
  readonly isInside?: boolean;
  readonly trigger?: JobTrigger;
  /** The age of that tip, in milliseconds. */
  readonly age?: number;
  readonly tree?: Readonly<Record<string, string>>;
  /** What happens in each of the job's pauses, before GitHub runs the workflows that are due. */
  readonly pauses?: readonly ((() => unknown) | null)[];
}

/** The CI of an application. It reaches the team's GitHub over HTTP, with its own token. */
export class ApplicationCi {
  team: Team;
  api: Trial;
  /** Further parents of the application's commits, for branches and merges. */
  readonly parents: Record<number, number> = {};

  static async start(files: Edits = {}): Promise<ApplicationCi> {
    const api = await trial();
    const { world } = api;
    world.token("first-token", {
      login: RELEASE_APP,
      permissions: RELEASE_PERMISSIONS,
      expiresAt: world.now + 99 * HOUR,
    });
    const stack = { [MANIFEST]: SHOP, "host-roles/shop/files/shop/compose.yaml": COMPOSE };
    const nodes = NODES.map((name) => node(name, ["api", "shop"]));
    const team = new Team(all(fleetSettings(), role("api"), ...nodes, stack, files), world);
    team.secrets["env:SHOP_KEY"] = "the-shops-key";
    world.git = {
      tipOf: (branch) => team.git.branches.get(branch),
      merge(number, _method, message) {
        if (!team.merge(number, RELEASE_APP)) return false;
        team.git.bodies.set(team.git.main, message.split("\n\n")[1]);
        return true;
      },
    };

    const installed = await team.reconcile({ accept: "the first run" });
    expect(installed.exitCode, installed.text).toBe(0);
    // The first run has opened issues, and tests count their pull requests from 1.
    world.issues.clear();
    world.comments.clear();
    world.runs.push({ workflow: "reconcile.yml", commit: team.git.main, conclusion: "success" });
    return Object.assign(new ApplicationCi(), { team, api });
  }

  /** Runs the job of one commit, and checks that its log could be public. */
  async release(build: number, { tree, isInside, trigger, age = 0, pauses = [], ...job }: Job = {}) {
    const { team } = this;
    const log: string[] = [];
    const events = [...pauses];
    const outside = applicationAt(build, tree, this.parents);
    const ports = {
      ...team.job("push", {}),
      application: isInside
        ? {
            ...outside,
            ...applicationInFleet(team.git, team.git.main, trigger),
            committedAt: new Date(team.world.now - age),
          }
        : outside,
      branches: team.git.branchWriter(),
      openForge: () => this.api.forge,
      report: (line) => log.push(line),
      sleep: async (milliseconds) => {
        team.world.now += milliseconds;
        await events.shift()?.();
        await this.runWorkflows(job);
      },
    };
    const options = {
      role: "shop",
      set: [`TAG=${build}`],
      files: tree ? "deploy" : null,
      stack: null,
      merge: true,
      dryRun: false,
      timeoutMs: 5 * MINUTE,
    };
    const result = await runRelease(ports, { ...options, ...job }).catch((error) => {
      if (error.code === undefined) throw error;
      return releaseFailure(error);
    });

    const text = [...log, result.text(PLAIN)].join("\n");
    expect(text + JSON.stringify(result.document)).not.toMatch(/stg-01|web-0|the-shops-key|\/srv\/|compose:/);
    const { state, reason, error, pull_request } = result.document;
    return { ending: `${result.exitCode} ${state} ${reason ?? error.code}`, number: pull_request?.number, text };
  }

  /** Runs the checks of new pull requests, and the merge run of a new commit of main. */
  async runWorkflows(options: RunOptions = {}): Promise<void> {
    const { team } = this;
    const runOnce = async (workflow, commit, run) => {
      const ran = team.world.runs.some((earlier) => earlier.commit === commit) ? null : await run();
      if (ran !== null)
        team.world.runs.push({ workflow, commit, conclusion: ran.exitCode === 0 ? "success" : "failure" });
    };
    await runOnce("reconcile.yml", team.git.main, () => team.reconcile(options));
    for (const number of this.openPulls())
      await runOnce("pull-request.yml", team.pull(number).headSha, () => team.check(number));
  }

  openPulls(): number[] {
    return [...this.team.world.issues.values()]
      .filter(({ pull, state }) => pull && state === "open")
      .map(({ number }) => number);
  }

  /** Reads the tags from the nodes themselves. */
  tags(): number[] {
    return NODES.map((name) => Number(/TAG=(.*)/.exec(this.team.read(name, "/srv/shop/.env"))[1]));
  }

  async rollBack(number: number): Promise<void> {
    const { exitCode, reply } = await this.team.command(
      number,
      '/rollcall rollback --allow-irreversible --reason "prices are 0"',
    );
    expect(exitCode, reply).toBe(0);
  }

  async mergeAsPerson(number: number): Promise<void> {
    expect(this.team.merge(number)).toBe(true);
    await this.runWorkflows();
  }
}

/** Returns an application that is part of the fleet's repository, as a commit of main has it. */
export function applicationInFleet(git: MemoryGit, commit: string, trigger: JobTrigger = "push") {
  return {
    name: "acme/fleet",
    commit,
    title: "",
    committedAt: new Date(0),
    fleet: { prefix: "", trigger, listCommits: () => git.log(commit) },
    async compare(first: string, second: string) {
      return ["older", "same", "newer"][Math.sign(git.depthOf(first) - git.depthOf(second)) + 1];
    },
  };
}

export function applicationAt(build: number, tree?: Job["tree"], parents: ApplicationCi["parents"] = {}) {
  const isOnLine = (head: number, commit: number) =>
    commit <= head && Math.floor(commit / 100) === Math.floor(head / 100);
  const contains = (head: number, commit: number) =>
    isOnLine(head, commit) ||
    Object.entries(parents).some(([child, parent]) => isOnLine(head, Number(child)) && contains(parent, commit));

  return {
    name: "acme/shop",
    commit: commitOf(build),
    title: "Fixes #1 for @all <b>[skip ci]",
    committedAt: new Date(0),
    async compare(...commits: string[]) {
      const [first, second] = commits.map((commit) => Number.parseInt(commit, 10));
      if (first === second) return "same";
      if (contains(second, first)) return "older";
      return contains(first, second) ? "newer" : "diverged";
    },
    readFiles: async () => new Map(Object.entries(tree).map(([path, text]) => [path, textContent(text)])),
  };
}

export const KILLED = new Error("the job is killed");

export function kill(): never {
  throw KILLED;
}
