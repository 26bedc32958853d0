import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import { gitIn } from "./git-in.ts";
import { type Files, pushedCommits } from "./pushed-commits.ts";

export function emptyDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "rollcall-remote-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** A bare repository that others push to. */
export interface BareRemote {
  readonly path: string;
  git(...words: string[]): string;
  /** Returns the commit id of each ref. */
  refs(): Readonly<Record<string, string>>;
  /** Returns a file's content at a commit or ref, or undefined if it is missing. */
  file(ref: string, path: string): string | undefined;
  hook(name: string, script: string | null): void;
}

export function bareRemote(name = "fleet.git"): BareRemote {
  const top = emptyDirectory();
  const path = join(top, name);
  gitIn(top, "init", "--quiet", "--bare", "--initial-branch=main", path);
  const git = (...words: string[]) => gitIn(path, ...words);
  return {
    path,
    git,
    refs() {
      const lines = git("for-each-ref", "--format=%(refname) %(objectname)").split("\n").filter(Boolean);
      return Object.fromEntries(lines.map((line) => line.split(" ", 2)));
    },
    file(ref, file) {
      try {
        return git("show", `${ref}:${file}`);
      } catch {
        return undefined;
      }
    },
    hook(hook, script) {
      const file = join(path, "hooks", hook);
      if (script === null) return rmSync(file, { force: true });
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, `#!/bin/sh\n${script}\n`);
      chmodSync(file, 0o755);
    },
  };
}

/** A remote's directory, and the URL that checkouts use for it. */
export interface RemoteAddress {
  readonly path: string;
  /** The URL of a server in this process. A synchronous git command must not use it, or it would deadlock. */
  readonly url?: string;
}

/**
 * Creates a checkout with two pushed commits on main, the second with these files. As on a CI runner, it has no
 * user.name.
 */
export function fleetCheckout(remote: RemoteAddress | null, files: Files = {}): string {
  const directory = emptyDirectory();
  const commits = [1, 2].map((generation) => ({
    ref: "refs/heads/main",
    message: `generation ${generation}`,
    parents: generation === 1 ? [] : [":1"],
    files: {
      "roster/fleet.yaml": `version: 3\ncounters: written\ngeneration: ${generation}\n`,
      ...(generation === 2 && files),
    },
  }));
  if (remote === null) {
    gitIn(directory, "init", "--quiet", "--initial-branch=main");
    pushedCommits(directory, commits);
    gitIn(directory, "reset", "--quiet", "--hard");
    return directory;
  }
  pushedCommits(remote.path, commits);
  gitIn(directory, "clone", "--quiet", remote.path, ".");
  if (remote.url !== undefined) gitIn(directory, "remote", "set-url", "origin", remote.url);
  return directory;
}

export function clone(remote: RemoteAddress, ...options: string[]): string {
  const directory = join(emptyDirectory(), "clone");
  // With a plain path, git clones everything regardless of the options.
  const source = options.length === 0 ? remote.path : `file://${remote.path}`;
  gitIn(tmpdir(), "clone", "--quiet", ...options, source, directory);
  if (remote.url !== undefined) gitIn(directory, "remote", "set-url", "origin", remote.url);
  return directory;
}
