import { randomBytes } from "node:crypto";
import { bootId, isProcessGone } from "../../../adapters/files/process-start.ts";
import { identifyOwnProcess, isKnownDead } from "../../../adapters/observed/holder-process.ts";
import { sha256Hex } from "../../../kit/digest.ts";
import { RefusedError } from "../../../kit/expected-error.ts";
import type { LockProcess } from "../../../model/observed/lock-record.ts";
import type { ContainerEngine } from "./container-engine.ts";
import type { RehearsalCache } from "./rehearsal-cache.ts";

const LABEL = "rollcall.rehearsal";
const PREFIX = "rollcall-rehearsal";

interface Owner {
  readonly pid: number;
  /** Null on systems without /proc. */
  readonly process: LockProcess | null;
}

interface Listed {
  readonly name: string;
  readonly session: string;
}

/**
 * Creates and removes all containers of one call. A *session* is the containers of one call, or those kept for one
 * fleet. A container counts as rollcall's only if it has both this user's label and the name of a session.
 */
export class ContainerSessions {
  /** The session of this call. */
  readonly id: string;
  readonly #engine: ContainerEngine;
  readonly #cache: RehearsalCache;
  readonly #creations = new Set<Promise<unknown>>();
  #isClosing = false;

  /** `keptFor` is the directory of the fleet whose kept machines this call uses, or null. */
  constructor(engine: ContainerEngine, cache: RehearsalCache, keptFor: string | null) {
    this.#engine = engine;
    this.#cache = cache;
    this.id = keptFor === null ? randomBytes(6).toString("hex") : sha256Hex(keptFor).slice(0, 12);
  }

  containerName(suffix: string): string {
    return `${PREFIX}-${this.#cache.id.slice(0, 4)}${this.id}-${suffix}`;
  }

  /** Removes what killed calls have left, and takes this call's session. */
  async open(): Promise<void> {
    await this.removeAbandoned();
    const owner: Owner = { pid: process.pid, process: identifyOwnProcess() };
    if (await this.#cache.create("owners", this.id, owner)) return;
    const message = "another rehearsal is using the kept machines of this fleet";
    throw new RefusedError({ code: "rehearsal-running", message, hint: "wait until it has ended" });
  }

  /** Removes the session's containers, unless they are kept and `force` is false. No container is created afterwards. */
  async close({ force }: { readonly force: boolean }): Promise<void> {
    this.#isClosing = true;
    await Promise.allSettled(this.#creations);
    if (force) await this.#cache.remove("kept", this.id);
    if (!(await this.#isKept(this.id))) await this.removeOwn();
    await this.#cache.remove("owners", this.id);
  }

  /** Creates a container and starts it. `words` are the further options, the image and the command. */
  async start(name: string, words: readonly string[]): Promise<void> {
    if (this.#isClosing) throw this.#engine.failure("the rehearsal is stopping");
    const marks = ["--name", name, "--label", `${LABEL}=${this.#cache.id}`];
    const creation = this.#engine.run(["run", "--detach", "--pull=never", ...marks, ...words]);
    this.#creations.add(creation);
    await creation;
  }

  async removeOwn(): Promise<void> {
    await Promise.allSettled(this.#creations);
    await this.#remove((await this.#list()).filter(({ session }) => session === this.id));
  }

  async listRunning(): Promise<readonly string[]> {
    return (await this.#list("--filter=status=running")).map(({ name }) => name);
  }

  /** Removes the sessions that no running call owns. Kept ones stay unless `keptToo` is set. Returns the number of containers. */
  async removeAbandoned({ keptToo = false } = {}): Promise<number> {
    // A call writes its owner file before it creates a container, so the containers must be listed first.
    const containers = await this.#list();
    const known = [...(await this.#cache.list("owners")), ...(await this.#cache.list("kept"))];
    const abandoned = new Set<string>();
    for (const session of new Set([...containers.map((entry) => entry.session), ...known])) {
      const owner = await this.#cache.read<Owner>("owners", session);
      if (owner !== null && !hasEnded(owner)) continue;
      // The state of machines is unknown once a call was killed while it changed them.
      if (owner === null && !keptToo && (await this.#isKept(session))) continue;
      await this.#cache.remove("kept", session);
      await this.#cache.remove("owners", session);
      abandoned.add(session);
    }

    const removed = containers.filter(({ session }) => abandoned.has(session));
    await this.#remove(removed);
    return removed.length;
  }

  async #isKept(session: string): Promise<boolean> {
    return (await this.#cache.read("kept", session)) !== null;
  }

  async #list(...filters: readonly string[]): Promise<readonly Listed[]> {
    const own = `--filter=label=${LABEL}=${this.#cache.id}`;
    const names = await this.#engine.run(["ps", "--all", own, ...filters, "--format={{.Names}}"]);
    const pattern = new RegExp(`^${PREFIX}-${this.#cache.id.slice(0, 4)}([0-9a-f]{12})-`);
    return names.split("\n").flatMap((name) => {
      const session = pattern.exec(name)?.[1];
      return session === undefined ? [] : [{ name, session }];
    });
  }

  /** Podman refuses to remove a switch while machines use its network, so switches go last. */
  async #remove(containers: readonly Listed[]): Promise<void> {
    const names = containers.map(({ name }) => name);
    const isSwitch = (name: string): boolean => /^[a-z-]+-[0-9a-f]{16}-switch$/.test(name);
    const atOnce = this.#engine.name === "podman" ? ["--time=0"] : [];
    for (const group of [names.filter((name) => !isSwitch(name)), names.filter(isSwitch)])
      if (group.length > 0) await this.#engine.attempt(["rm", "--force", "--volumes", ...atOnce, ...group]);
  }
}

/** The cache belongs to one host, so a process of another boot has ended. */
function hasEnded({ pid, process: identity }: Owner): boolean {
  return identity === null ? isProcessGone(pid) : identity.boot !== bootId() || isKnownDead(identity);
}
