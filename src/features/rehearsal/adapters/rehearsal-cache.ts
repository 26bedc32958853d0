import { randomBytes } from "node:crypto";
import { link, mkdir, readdir, readFile, rm, stat, utimes, writeFile } from "node:fs/promises";
import { homedir, hostname } from "node:os";
import { join } from "node:path";
import { writeFileAtomically } from "../../../adapters/files/atomic-write.ts";
import { sha256Hex } from "../../../kit/digest.ts";

type Section = "values" | "images" | "bases" | "owners" | "kept";

/** The files that rehearsals keep on this machine. All of them may be deleted at any time between two calls. */
export class RehearsalCache {
  /** Marks the containers and images of this user on this host. It does not depend on any file. */
  readonly id: string;
  readonly #directory: string;

  constructor({ XDG_CACHE_HOME: cache }: NodeJS.ProcessEnv) {
    this.#directory = join(cache || join(homedir(), ".cache"), "rollcall-rehearsal");
    this.id = sha256Hex(`${hostname()} ${process.getuid?.()} ${this.#directory}`).slice(0, 12);
  }

  /** Returns the value, or null if its file is missing or damaged. */
  async read<Value>(section: Section, name: string): Promise<Value | null> {
    try {
      return JSON.parse(await readFile(this.#path(section, name), "utf8"));
    } catch {
      return null;
    }
  }

  async write(section: Section, name: string, value: unknown): Promise<void> {
    await this.#makeSection(section);
    await writeFileAtomically(this.#path(section, name), JSON.stringify(value));
  }

  /** Writes the value unless the file exists, and returns whether it did. Of two callers, only one succeeds. */
  async create(section: Section, name: string, value: unknown): Promise<boolean> {
    await this.#makeSection(section);
    const staged = join(this.#directory, section, `.${randomBytes(6).toString("hex")}`);
    await writeFile(staged, JSON.stringify(value));
    try {
      await link(staged, this.#path(section, name));
      return true;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
      throw error;
    } finally {
      await rm(staged);
    }
  }

  /** Returns a value that is generated once. */
  async remember<Value>(name: string, generate: () => Value | Promise<Value>): Promise<Value> {
    const known = await this.read<Value>("values", name);
    if (known !== null) return known;
    const value = await generate();
    if (await this.create("values", name, value)) return value;
    const other = await this.read<Value>("values", name);
    if (other === null) await this.write("values", name, value);
    return other ?? value;
  }

  async remove(section: Section, name: string): Promise<void> {
    await rm(this.#path(section, name), { force: true });
  }

  async markUsed(section: Section, name: string): Promise<void> {
    const now = new Date();
    await utimes(this.#path(section, name), now, now).catch(() => {});
  }

  /** Lists the names in a section, the most recently used first. */
  async list(section: Section): Promise<readonly string[]> {
    const files = await readdir(join(this.#directory, section)).catch(() => []);
    const names = files.flatMap((file) => /^([^.].*)\.json$/.exec(file)?.[1] ?? []);
    const dated = await Promise.all(
      names.map(async (name) => ({
        name,
        at: (await stat(this.#path(section, name)).catch(() => null))?.mtimeMs ?? 0,
      })),
    );
    return dated.sort((a, b) => b.at - a.at).map(({ name }) => name);
  }

  async #makeSection(section: Section): Promise<void> {
    await mkdir(join(this.#directory, section), { recursive: true, mode: 0o700 });
  }

  #path(section: Section, name: string): string {
    return join(this.#directory, section, `${name}.json`);
  }
}
