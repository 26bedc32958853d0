import { sha256Hex } from "../../../kit/digest.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import { type Endpoint, endpointsOfUrl } from "../plan/machine.ts";
import type { MachineHistory } from "../run/machine-provider.ts";
import { type ContainerEngine, lastLines } from "./container-engine.ts";
import type { ContainerSessions } from "./container-sessions.ts";
import LIST_MISSING_PACKAGES from "./list-missing-packages.sh";
import PREPARE_IMAGE from "./prepare-image.sh";
import type { RehearsalCache } from "./rehearsal-cache.ts";

/** A base takes about 300 MB for each machine. */
const MAX_BASES = 3;

/** An image that can boot as a machine. */
export interface BootableImage {
  readonly tag: string;
  readonly mirrors: readonly Endpoint[];
}

interface CachedBase {
  readonly history: MachineHistory;
  /** The tag of each machine's disk, by the name of its node. */
  readonly tags: Readonly<Record<string, string>>;
}

/** Builds and caches the images that machines boot from. Their repository is named after this user's cache. */
export class MachineImages {
  readonly #engine: ContainerEngine;
  readonly #cache: RehearsalCache;
  readonly #sessions: ContainerSessions;
  readonly #repository: string;

  constructor(engine: ContainerEngine, cache: RehearsalCache, sessions: ContainerSessions) {
    this.#engine = engine;
    this.#cache = cache;
    this.#sessions = sessions;
    this.#repository = `localhost/rollcall-rehearsal-${cache.id}`;
  }

  /** Returns the bootable form of an image. Pulling it and installing packages need `mayUseNetwork`. */
  async prepare(image: string, mayUseNetwork: boolean, announce: (activity: string) => void): Promise<BootableImage> {
    const present = await this.#idOf(image);
    if (present === null && !mayUseNetwork) throw unreviewedImageError(`the engine does not have ${image}`);
    const source = present ?? (await this.#pull(image, announce));
    const name = `image-${sha256Hex(`${source} ${LIST_MISSING_PACKAGES} ${PREPARE_IMAGE}`).slice(0, 16)}`;
    const known = await this.#cache.read<BootableImage>("images", name);
    if (known !== null && (await this.#idOf(known.tag)) !== null) return known;

    announce(`making ${image} bootable`);
    const offline = ["--network=none", ...this.#engine.isolationOptions];
    const lines = (await this.#runScript(`${name}-read`, offline, source, [LIST_MISSING_PACKAGES])).split("\n");
    const packages = lines.flatMap((line) => /^package ([a-z0-9-]+)$/.exec(line)?.[1] ?? []);
    if (packages.length > 0 && !mayUseNetwork) throw unreviewedImageError(`${image} lacks ${packages.join(", ")}`);
    await this.#runScript(name, packages.length > 0 ? [] : offline, source, [PREPARE_IMAGE, "sh", ...packages]);
    const mirrors = lines.flatMap((line) => endpointsOfUrl(/^mirror (.*)$/.exec(line)?.[1] ?? ""));
    const prepared = { tag: `${this.#repository}:${name}`, mirrors };
    await this.#engine.run(["commit", this.#sessions.containerName(name), prepared.tag]);
    await this.#cache.write("images", name, prepared);
    await this.#sessions.removeOwn();
    return prepared;
  }

  async findBase(key: string): Promise<CachedBase | null> {
    const base = await this.#cache.read<CachedBase>("bases", key);
    if (base === null || (await this.#idOf(...Object.values(base.tags))) === null) return null;
    await this.#cache.markUsed("bases", key);
    return base;
  }

  /** Caches the disks of stopped containers, which are given by the names of their nodes. */
  async saveBase(key: string, containers: ReadonlyMap<string, string>, history: MachineHistory): Promise<void> {
    const tags = await Promise.all(
      [...containers].map(async ([node, container], index) => {
        const tag = `${this.#repository}:base-${key}-${index}`;
        await this.#engine.run(["commit", container, tag]);
        return [node, tag];
      }),
    );
    await this.#cache.write("bases", key, { history, tags: Object.fromEntries(tags) });
    for (const old of (await this.#cache.list("bases")).slice(MAX_BASES)) await this.#cache.remove("bases", old);

    const current = await this.#cache.list("bases");
    await this.#removeTags(
      (tag) => tag.startsWith("base-") && !current.some((image) => tag.startsWith(`base-${image}-`)),
    );
  }

  /** Removes every image that no container uses, and returns their number. */
  async removeAll(): Promise<number> {
    for (const section of ["bases", "images"] as const)
      for (const name of await this.#cache.list(section)) await this.#cache.remove(section, name);
    const before = (await this.#listTags()).length;
    await this.#removeTags(() => true);
    return before - (await this.#listTags()).length;
  }

  async #listTags(): Promise<readonly string[]> {
    const tags = await this.#engine.run(["images", "--format={{.Tag}}", this.#repository]);
    return [...new Set(tags.split("\n").filter((tag) => /^(base|image)-/.test(tag)))].sort();
  }

  /** The engine refuses to remove an image that a container uses, which is then left for a later call. */
  async #removeTags(isUnwanted: (tag: string) => boolean): Promise<void> {
    const tags = (await this.#listTags()).filter(isUnwanted).map((tag) => `${this.#repository}:${tag}`);
    if (tags.length > 0) await this.#engine.attempt(["rmi", ...tags]);
  }

  /** Returns the ids of the images, or null if one is missing. */
  async #idOf(...images: readonly string[]): Promise<string | null> {
    const { status, stdout } = await this.#engine.attempt(["image", "inspect", "--format={{.Id}}", ...images]);
    return status === 0 ? stdout.trim() : null;
  }

  async #pull(image: string, announce: (activity: string) => void): Promise<string> {
    announce(`pulling ${image}`);

    // Podman does not assume Docker Hub for a name without a registry.
    const qualified = image.includes("/") ? image : `docker.io/library/${image}`;
    const { stderr } = await this.#engine.attempt(["pull", "--quiet", qualified]);
    const id = await this.#idOf(qualified);
    if (id !== null) return id;

    const hint = "pull it by hand, or set rehearsal.image in roster/fleet.yaml";
    throw new ExpectedError(`${image} cannot be pulled: ${lastLines(stderr)}`, {
      code: "container-engine-failed",
      hint,
    });
  }

  /** Runs a script to its end in a new container, which stays. Returns what it printed. */
  async #runScript(
    suffix: string,
    options: readonly string[],
    image: string,
    script: readonly string[],
  ): Promise<string> {
    const name = this.#sessions.containerName(suffix);
    const shell = ["--user=0", "--entrypoint=/bin/sh", `--log-driver=${this.#engine.logDriver}`];
    await this.#sessions.start(name, [...options, ...shell, image, "-c", ...script]);
    const status = await this.#engine.run(["wait", name]);
    const { stdout, stderr } = await this.#engine.attempt(["logs", name]);
    if (status === "0") return stdout;
    const hint = "check its package mirror, or set rehearsal.image in roster/fleet.yaml";
    const message = `the image cannot be made bootable: ${lastLines(stderr || stdout)}`;
    throw new ExpectedError(message, { code: "container-engine-failed", hint });
  }
}

function unreviewedImageError(problem: string): ExpectedError {
  const message = `${problem}, and only main can name an image that is pulled or given a network`;
  return new ExpectedError(message, { code: "container-engine-failed", hint: "merge rehearsal.image first" });
}
