import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { bareRemote, clone } from "../../support/git-remote/bare-remote.ts";
import { gitIn } from "../../support/git-remote/git-in.ts";
import { fixturePath, type Release, SECRETS } from "./fixture.ts";

const PERSON = ["-c", "user.name=t", "-c", "user.email=t@example.org"];

/** A release's repository on a remote, and a clone of it. There is no SSH key, so commands that contact nodes fail. */
export class ClonedFleet {
  readonly remote = bareRemote();
  directory: string;
  /** Additional environment variables for rollcall. */
  readonly environment: Record<string, string> = {};

  constructor(release: Release) {
    this.remote.git("fetch", "-q", fixturePath(release, "repository.bundle"), "refs/*:refs/*");
    this.directory = clone(this.remote);
  }

  rollcall(...words: string[]): { readonly code: number | null; readonly said: string } {
    const env = { PATH: process.env.PATH, HOME: this.directory, ...SECRETS, ...this.environment };
    const { status, stdout, stderr } = spawnSync(process.execPath, [resolve("dist/main.js"), ...words], {
      cwd: this.directory,
      env,
    });
    return { code: status, said: words.includes("--json") ? String(stdout) : `${stdout}${stderr}` };
  }

  json(...words: string[]) {
    return JSON.parse(this.rollcall(...words, "--json").said);
  }

  git(...words: string[]): string {
    return gitIn(this.directory, ...PERSON, ...words);
  }

  read(path: string): string {
    return readFileSync(`${this.directory}/${path}`, "utf8");
  }

  edit(path: string, from: string | RegExp, to: string): void {
    writeFileSync(`${this.directory}/${path}`, this.read(path).replace(from, to));
  }

  push(): void {
    this.git("commit", "-qam", "change");
    this.git("push", "-q");
  }

  /** Replaces text in the first file of a branch that matches both patterns. */
  editStored(branch: string, name: RegExp, from: RegExp, to: string): void {
    this.git("checkout", "-q", branch);
    const path = this.git("ls-files")
      .split("\n")
      .find((one) => name.test(one) && from.test(this.read(one)));
    if (path === undefined) throw new Error(`no ${name} on ${branch} contains ${from}`);
    this.edit(path, from, to);
    this.push();
    this.git("checkout", "-q", "main");
  }
}
