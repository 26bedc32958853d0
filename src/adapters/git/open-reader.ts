import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { Trouble } from "../../kit/expected-error.ts";
import { startGit } from "./start-git.ts";

/** What git has under a name: `info` leaves `bytes` empty. */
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

/** Milliseconds without a question after which the process ends. It never keeps this one alive. */
const IDLE = 10_000;

const readers = new Map<string, OpenReader>();

/** The reader of a repository as it is reached from `folder`. */
export function readerOf(directory: string): OpenReader {
  const open = readers.get(directory) ?? new OpenReader(directory, () => readers.delete(directory));
  readers.set(directory, open);
  return open;
}

/**
 * One `git cat-file` that stays open and answers all questions about objects, in their order: to start a process takes git
 * longer than the answer. Refs are followed anew for each question, and objects that a fetch brought are found.
 */
class OpenReader {
  readonly #child: ChildProcessWithoutNullStreams;
  #waiting: Waiting[] = [];
  /** How many of them are answered: to take the first out of a long list moves all others. */
  #answered = 0;
  readonly #closed: () => void;
  #pieces: Buffer[] = [];
  #have = 0;
  /** Bytes that the answer at hand is known to take. */
  #need = 0;
  #complaint = "";
  #idle: NodeJS.Timeout | undefined;

  constructor(directory: string, closed: () => void) {
    this.#closed = closed;
    // Replaced objects are not what was signed or reviewed.
    const words = ["--no-replace-objects", "cat-file", "--batch-command"];
    this.#child = startGit(directory, words);
    this.#child.stdout.on("data", (piece: Buffer) => this.#take(piece));
    this.#child.stderr.setEncoding("utf8").on("data", (text: string) => {
      this.#complaint = `${this.#complaint}${text}`.slice(0, 4000);
    });
    // It may end before it has read all; its end tells.
    this.#child.stdin.on("error", () => {});
    this.#child.on("error", (error) => this.#end(error));
    this.#child.on("close", (code) => this.#end(null, code));
    this.#hold(false);
  }

  /** `name`: whatever git understands, such as an id, `main^{commit}` or `<commit>:./roster`; undefined: there is no such object. */
  ask(query: Query, name: string): Promise<GitObject | undefined> {
    if (name === "" || name.includes("\n")) return Promise.resolve(undefined);
    return new Promise((resolve, reject) => {
      if (this.#waiting.length === 0) this.#hold(true);
      this.#waiting.push({ query, resolve, reject });
      this.#child.stdin.write(`${query} ${name}\n`);
    });
  }

  #take(piece: Buffer): void {
    this.#pieces.push(piece);
    this.#have += piece.length;
    // Joined once for each answer, not once for each piece.
    if (this.#have < this.#need) return;
    let rest = Buffer.concat(this.#pieces);
    this.#need = 0;
    for (let next = this.#waiting[this.#answered]; next !== undefined; next = this.#waiting[this.#answered]) {
      const answer = firstAnswer(rest, next.query === "contents");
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

  /** This process stays only for questions that are on their way. */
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
      reject(error === null ? endedEarly(this.#complaint, code) : missing(error));
  }
}

interface Holdable {
  ref?(): void;
  unref?(): void;
}

/** The answer that `bytes` begin with, or how many bytes it takes at least. */
export function firstAnswer(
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
  return new Trouble("git is not installed", { code: "git-missing", hint: "install git", cause: error });
}

function endedEarly(complaint: string, code: number | null): Error {
  if (/unknown option.*batch-command/.test(complaint))
    return new Trouble("git is too old", { code: "git-too-old", hint: "install git 2.36 or newer" });
  const said = complaint.trim().split("\n")[0];
  return new Trouble(said || `git cat-file ended with ${code}`, {
    code: "git-failed",
    hint: "run git status here and fix what it reports",
  });
}
