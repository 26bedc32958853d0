import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { ExpectedError } from "../../kit/expected-error.ts";
import { createCommandMap } from "../system/command-state.ts";
import { startGit } from "./start-git.ts";

/** A git object. `bytes` is empty if only its `info` was requested. */
export interface GitObject {
  readonly id: string;
  readonly type: string;
  readonly size: number;
  readonly bytes: Buffer;
}

type Query = "info" | "contents";

interface Waiting {
  readonly query: Query;
  readonly resolve: (object: GitObject | undefined) => void;
  readonly reject: (error: Error) => void;
}

/** The idle time in milliseconds after which the `git cat-file` process is closed. */
const IDLE = 10_000;

const readers = createCommandMap<GitObjectReader>();

/** Returns the shared object reader for the repository at `directory`, starting it if necessary. */
export function objectReaderFor(directory: string): GitObjectReader {
  // By the time that a reader's process ends, another reader may have replaced it.
  const forget = (): void => {
    if (readers.get(directory) === open) readers.delete(directory);
  };
  const open = readers.get(directory) ?? new GitObjectReader(directory, forget);
  readers.set(directory, open);
  return open;
}

/**
 * A long-running `git cat-file` process that answers object queries in order, which is much faster than one process per
 * query. It sees updated refs and newly fetched objects.
 */
class GitObjectReader {
  readonly #child: ChildProcessWithoutNullStreams;
  #waiting: Waiting[] = [];
  /** The number of queries in `#waiting` that are answered. An index avoids the cost of shifting a long array. */
  #answered = 0;
  readonly #closed: () => void;
  #pieces: Buffer[] = [];
  #have = 0;
  /** The number of bytes needed to complete the current response. */
  #need = 0;
  #stderr = "";
  #idle: NodeJS.Timeout | undefined;

  constructor(directory: string, closed: () => void) {
    this.#closed = closed;

    // Replacement objects are ignored because they are not what was signed or reviewed.
    const words = ["--no-replace-objects", "cat-file", "--batch-command"];
    this.#child = startGit(directory, words);
    this.#child.stdout.on("data", (piece: Buffer) => this.#take(piece));
    this.#child.stderr.setEncoding("utf8").on("data", (text: string) => {
      this.#stderr = `${this.#stderr}${text}`.slice(0, 4000);
    });

    // git may exit before it has read all input. The `close` handler reports the failure.
    this.#child.stdin.on("error", () => {});
    this.#child.on("error", (error) => this.#end(error));
    this.#child.on("close", (code) => this.#end(null, code));
    this.#hold(false);
  }

  /**
   * Looks up an object by any name that git accepts, such as `main^{commit}`. Returns undefined if it does not exist.
   */
  ask(query: Query, name: string): Promise<GitObject | undefined> {
    if (name === "" || name.includes("\n")) return Promise.resolve(undefined);
    return new Promise((resolve, reject) => {
      if (this.#waiting.length === 0) this.#hold(true);
      this.#waiting.push({ query, resolve, reject });
      const { stdin } = this.#child;
      // The thousands of queries for a large tree are sent together.
      if (stdin.writableCorked === 0) {
        stdin.cork();
        process.nextTick(() => stdin.uncork());
      }
      stdin.write(`${query} ${name}\n`);
    });
  }

  #take(piece: Buffer): void {
    this.#pieces.push(piece);
    this.#have += piece.length;
    // Chunks are concatenated only once the response is complete, to avoid repeated copying.
    if (this.#have < this.#need) return;

    let rest = Buffer.concat(this.#pieces);
    this.#need = 0;
    for (let next = this.#waiting[this.#answered]; next !== undefined; next = this.#waiting[this.#answered]) {
      const answer = parseCatFileResponse(rest, next.query === "contents");
      if (typeof answer === "number") {
        this.#need = answer;
        break;
      }
      this.#answered += 1;
      next.resolve(answer.object);
      rest = rest.subarray(answer.length);
    }

    this.#pieces = [rest];
    this.#have = rest.length;
    if (this.#answered < this.#waiting.length) return;

    this.#waiting = [];
    this.#answered = 0;
    this.#hold(false);
  }

  /** Keeps the Node.js event loop alive only while queries are pending. */
  #hold(needed: boolean): void {
    clearTimeout(this.#idle);
    for (const handle of [this.#child, this.#child.stdin, this.#child.stdout, this.#child.stderr] as Holdable[]) {
      if (needed) handle.ref?.();
      else handle.unref?.();
    }
    if (!needed) this.#idle = setTimeout(() => this.#leave(), IDLE).unref();
  }

  #leave(): void {
    this.#closed();
    this.#child.stdin.end();
  }

  #end(error: Error | null, code: number | null = null): void {
    clearTimeout(this.#idle);
    this.#closed();
    for (const { reject } of this.#waiting.splice(this.#answered))
      reject(error === null ? endedEarly(this.#stderr, code) : missing(error));
  }
}

interface Holdable {
  ref?(): void;
  unref?(): void;
}

/**
 * Parses the first `git cat-file` response in `bytes`. If it is incomplete, returns the minimum number of bytes needed.
 */
export function parseCatFileResponse(
  bytes: Buffer,
  withContents: boolean,
): { object: GitObject | undefined; length: number } | number {
  const end = bytes.indexOf(10);
  if (end === -1) return 0;

  const header = /^([0-9a-f]+) ([a-z]+) (\d+)$/.exec(bytes.toString("latin1", 0, end));
  if (header === null) return { object: undefined, length: end + 1 };

  const [, id = "", type = "", written = ""] = header;
  const size = Number(written);
  if (!withContents) return { object: { id, type, size, bytes: Buffer.alloc(0) }, length: end + 1 };

  const length = end + 1 + size + 1;
  return bytes.length < length
    ? length
    : { object: { id, type, size, bytes: bytes.subarray(end + 1, length - 1) }, length };
}

function missing(error: Error): Error {
  if ((error as NodeJS.ErrnoException).code !== "ENOENT") return error;
  return new ExpectedError("git is not installed", { code: "git-missing", hint: "install git", cause: error });
}

function endedEarly(stderr: string, code: number | null): Error {
  if (/unknown option.*batch-command/.test(stderr))
    return new ExpectedError("git is too old", { code: "git-too-old", hint: "install git 2.36 or newer" });
  const firstLine = stderr.trim().split("\n")[0];
  return new ExpectedError(firstLine || `git cat-file ended with ${code}`, {
    code: "git-failed",
    hint: "run git status here and fix what it reports",
  });
}
