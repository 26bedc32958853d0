import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, resolve } from "node:path";
import { expect } from "vitest";
import { MAIN } from "../../fleet/command-line.ts";
import { runProcess } from "../../fleet/run-process.ts";
import { type Files, NOTES_URL } from "./projects.ts";

/** The owner's machine: a home with clones and their bare remotes, and a shell in the clone of the server's stacks. */
export class Workstation {
  readonly home = mkdtempSync(`${tmpdir()}/rollcall-workstation-`);
  readonly clone = `${this.home}/server`;
  /** Every typed line with its output. */
  transcript = "";
  readonly #environment: NodeJS.ProcessEnv;

  constructor(keyFile: string) {
    this.#environment = {
      PATH: `${this.home}/bin:${process.env.PATH}`,
      HOME: this.home,
      GIT_EDITOR: "echo Change >",
      ROLLCALL_SSH_KEY_FILE: keyFile,
    };

    const settings = `[user]\nname = ops\nemail = ops@example.org\n[init]\ndefaultBranch = main
[url "${this.home}/notes.git"]\ninsteadOf = ${NOTES_URL}\n`;
    mkdirSync(this.clone);
    this.write({ "../.gitconfig": settings, "../.exports": "", "../bin/commands": "" });
    const program = `#!/bin/sh\necho "$*" >>~/bin/commands\nexec '${process.execPath}' '${MAIN}' "$@"\n`;
    writeFileSync(`${this.home}/bin/rollcall`, program, { mode: 0o755 });
  }

  /** The arguments of each call of rollcall so far. */
  get commands(): string[] {
    return this.read("../bin/commands").split("\n").slice(0, -1);
  }

  /** Types a line into the shell, which remembers the variables that earlier lines have exported for rollcall. */
  async attempt(line: string): Promise<{ code: number; output: string }> {
    const script = `exec 2>&1; cd ~/server; . ~/.exports; trap 'export -p | grep ROLLCALL_ >~/.exports' EXIT\n${line}`;
    const { code, stdout } = await runProcess("bash", ["-c", script], { env: this.#environment, timeoutMs: 1_500_000 });

    const entry = `$ ${line}\n${stdout}${code === 0 ? "" : `[exit ${code}]\n`}\n`;
    this.transcript += entry;
    if (process.env.ROLLCALL_TEST_TRANSCRIPT) appendFileSync(process.env.ROLLCALL_TEST_TRANSCRIPT, entry);
    return { code, output: stdout };
  }

  async type(line: string, expectedCode = 0): Promise<string> {
    const { code, output } = await this.attempt(line);
    expect(code, `${line}\n${output}`).toBe(expectedCode);
    return output;
  }

  /** Creates `~/NAME` as a clone of `~/NAME.git`, with one commit. */
  async createRepository(name: string, files: Files): Promise<void> {
    await this.type(`cd; git init -q --bare ${name}.git && git clone -q ${name}.git ${name}`);
    this.write(files, `${this.home}/${name}`);
    await this.type(`cd ~/${name} && git add -A && git commit -qm "Add the files" && git push -q`);
  }

  write(files: Files, directory = this.clone): void {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(resolve(directory, path)), { recursive: true });
      writeFileSync(resolve(directory, path), text);
    }
  }

  read(path: string): string {
    return readFileSync(resolve(this.clone, path), "utf8");
  }

  /** Replaces a part of a file, which must be there. */
  edit(path: string, part: string | RegExp, replacement: string): void {
    expect(this.read(path)).toMatch(part);
    this.write({ [path]: this.read(path).replace(part, replacement) });
  }

  remove(): void {
    rmSync(this.home, { recursive: true, force: true });
  }
}
