import { cached } from "../../kit/cached.ts";
import { stableJson } from "../../kit/stable-json.ts";
import type { History } from "../../ports/history.ts";
import type { Repository } from "../../ports/repository.ts";
import { type BuildRecord, buildRecordPath, FILES_PART, parsePart, readBuildRecords } from "./build-records.ts";
import type { BuildIdentity } from "./identify-build.ts";
import { readValue } from "./set-value.ts";

/** A build that main has had. */
export interface MergedBuild extends BuildRecord {
  /** The commit of the fleet that brought it to main. */
  readonly mergedIn: string;
}

interface HistoryPorts {
  readonly repository: Pick<Repository, "at" | "readCommitted">;
  readonly history: Pick<History, "changesOf">;
}

/**
 * The builds of one application, read from the history of its records. The record on main is not enough: it names only
 * the parts of the last build, and `git revert` restores an earlier one.
 */
export class BuildHistory {
  readonly #ports: HistoryPorts;
  readonly #application: string;
  readonly #identity: BuildIdentity | undefined;
  readonly #lists = new Map<string, Promise<readonly MergedBuild[]>>();
  readonly #records = new Map<string, Promise<ReadonlyMap<string, BuildRecord>>>();

  /** `identity` is that of the build which the others are compared with. */
  constructor(ports: HistoryPorts, application: string, identity?: BuildIdentity) {
    this.#identity = identity;
    this.#ports = ports;
    this.#application = application;
  }

  /** Lists the builds of a role up to a commit of the fleet, newest first. Reverted ones are included. */
  list(role: string, head: string): Promise<readonly MergedBuild[]> {
    return cached(this.#lists, `${role} ${head}`, () => this.#read(role, head));
  }

  /** Lists only those that set a part. A job that begins to name its stack still sets the same part. */
  async listOfPart(role: string, head: string, part: string): Promise<readonly MergedBuild[]> {
    const wanted = parsePart(part);
    const isWanted = ({ name, stack }: typeof wanted): boolean =>
      name === wanted.name && (stack === null || wanted.stack === null || stack === wanted.stack);
    return (await this.list(role, head)).filter(({ parts }) => parts.map(parsePart).some(isWanted));
  }

  /** Returns the newest build whose value of a part the commit has, or undefined if a person has written that value. */
  async findDeclared(role: string, head: string, part: string): Promise<MergedBuild | undefined> {
    for (const build of await this.listOfPart(role, head, part))
      if (await this.isDeclared(build, part, head)) return build;
    return undefined;
  }

  /** Returns whether a commit has a part as the build left it. */
  async isDeclared(build: MergedBuild, part: string, head: string): Promise<boolean> {
    return (await this.#readPart(build, part, build.mergedIn)) === (await this.#readPart(build, part, head));
  }

  async #readPart({ role, copied }: MergedBuild, part: string, commit: string): Promise<string | undefined> {
    const files = await this.#ports.repository.at(commit);
    const { stack, name } = parsePart(part);
    if (name === FILES_PART) return copied.map((path) => files?.read(path)?.sha256).join();
    return files && readValue(files, { role, stack }, name);
  }

  async #read(role: string, head: string): Promise<readonly MergedBuild[]> {
    const { repository, history } = this.#ports;
    const path = buildRecordPath({ role, application: this.#application });
    const readVersion = async (commit: string): Promise<readonly [string, BuildRecord | undefined]> => {
      const records = await cached(this.#records, `${path} ${commit}`, () =>
        readBuildRecords(repository, commit, path),
      );
      return [commit, records.get(path)];
    };
    const versions = await Promise.all((await history.changesOf(path, head)).map(readVersion));

    // A record that appears for the second time was restored by `git revert`, and is no new build.
    const builds = new Map<string, MergedBuild>();
    for (const [mergedIn, record] of versions.reverse())
      if (record !== undefined)
        cached(builds, stableJson(record), () => ({ ...this.#identify(record), role, mergedIn }));
    return [...builds.values()].reverse();
  }

  /** A record that names its checkout would pass for newer code if that commit changed only the fleet. */
  #identify(record: BuildRecord): BuildRecord {
    if (!this.#identity?.fleetCommits.includes(record.commit)) return record;
    return { ...record, commit: this.#identity.commit, checkout: record.checkout ?? record.commit };
  }
}
