import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { FleetRepository } from "./command-line.ts";

/**
 * The moment at which a push is intercepted: before any of it lands, or after it has landed but before the client
 * knows.
 */
export type Moment = "before" | "after";

/**
 * A git hook that lists the pushed refs with their commit messages, sorted. The first push that matches the pattern in
 * `kill-before` or `kill-after` kills the controller. One that matches `hold-after` blocks until it is released.
 */
const HOOK = (moment: Moment) => `#!/bin/sh
[ -e kill-${moment} ] || [ -e hold-${moment} ] || exit 0
export LC_ALL=C
pushed=$(while read -r _ new ref; do
  printf '%s %s\\n' "$ref" "$(git log -1 --format=%B "$new" 2>/dev/null | tr -d '\\n')"
done | sort)
met() { [ -e "$1" ] && printf '%s\\n' "$pushed" | head -n 1 | grep -qEf "$1" && mv "$1" "$1.met"; }
if met kill-${moment}; then
  kill -9 "$(cat controller)"
  exit 1
fi
if met hold-${moment}; then
  echo x >held
  read -r _ <go
fi
exit 0
`;

/** The remote of a fleet repository, which can kill the controller at a chosen push. */
export class WatchedRemote {
  readonly directory = mkdtempSync(join(tmpdir(), "rollcall-remote-"));
  readonly #repository: FleetRepository;

  constructor(repository: FleetRepository) {
    this.#repository = repository;
    this.#git("init", "-q", "--bare", "-b", "main");
    mkdirSync(join(this.directory, "hooks"));
    for (const [name, moment] of [
      ["pre-receive", "before"],
      ["post-receive", "after"],
    ] as const)
      writeFileSync(join(this.directory, "hooks", name), HOOK(moment), { mode: 0o755 });
    execFileSync("mkfifo", [join(this.directory, "held"), join(this.directory, "go")]);
    repository.git("remote", "add", "origin", this.directory);
  }

  /** The file from which the hook reads the controller's PID. */
  get pidFile(): string {
    return join(this.directory, "controller");
  }

  /** Commits to main and pushes it, as a merge would. */
  merge(): void {
    this.#repository.commit();
    this.#repository.git("push", "-q", "origin", "main");
  }

  /** Kills the controller at the next push whose first line matches. */
  killAt(moment: Moment, push: string): void {
    writeFileSync(join(this.directory, `kill-${moment}`), `${push}\n`);
  }

  /** Cancels any pending kill. */
  spare(): void {
    for (const moment of ["before", "after"]) rmSync(join(this.directory, `kill-${moment}`), { force: true });
  }

  /** Lets the next matching push land, but delays the response until it is released. */
  holdAt(push: string): { readonly met: () => Promise<void>; readonly letGo: () => Promise<void> } {
    writeFileSync(join(this.directory, "hold-after"), `${push}\n`);
    const pipe = (name: string) => join(this.directory, name);
    return {
      met: async () => void (await readFile(pipe("held"))),
      letGo: () => writeFile(pipe("go"), "x\n"),
    };
  }

  /** Returns the commit id of each ref. */
  refs(): Readonly<Record<string, string>> {
    const lines = this.#git("for-each-ref", "--format=%(refname) %(objectname)").trim().split("\n");
    return Object.fromEntries(lines.map((line) => line.split(" ") as [string, string]));
  }

  /** Returns the message of the commit that a ref points to. */
  message(ref: string): string {
    return this.#git("log", "-1", "--format=%B", ref);
  }

  remove(): void {
    rmSync(this.directory, { recursive: true, force: true });
  }

  #git(...words: string[]): string {
    return execFileSync("git", ["-C", this.directory, ...words], { encoding: "utf8" });
  }
}
