import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { gitFleet } from "../../support/desired/git-fleet.ts";

const directory = mkdtempSync(join(tmpdir(), "rollcall-new-fleet-"));
const trace = join(directory, "git-trace");
/** The output of `npm run build`. */
const MAIN = resolve("dist/main.js");
afterAll(() => rmSync(directory, { recursive: true, force: true }));

function rollcall(at: string, ...words: string[]) {
  const { status, stdout, stderr } = spawnSync(process.execPath, [MAIN, ...words], {
    cwd: join(directory, at),
    env: { ...process.env, GIT_TRACE: trace },
  });
  return { status, text: stdout.toString(), notes: stderr.toString() };
}

it("an unknown command is a usage error, also with --help", () => {
  const statuses = [["nope"], ["node", "nope"], ["node", "add"]].map(
    (words) => rollcall(".", ...words, "--help").status,
  );
  expect(statuses).toEqual([64, 64, 0]);
});

it("init creates a valid fleet repository that commands find from any subdirectory", () => {
  expect(rollcall(".", "init", "fleet")).toMatchObject({ status: 0, text: expect.stringContaining("cd fleet") });
  expect(rollcall("fleet", "validate")).toMatchObject({ status: 0, text: "valid\n" });
  const inside = "fleet/roster/nodes";
  mkdirSync(join(directory, inside), { recursive: true });
  expect(rollcall(inside, "node", "add", "n1", "--class", "server", "--address", "203.0.113.10").status).toBe(0);
  expect(rollcall(inside, "node", "list").text).toContain("203.0.113.10");
  expect(rollcall(inside, "agent", "status")).toMatchObject({
    status: 0,
    text: expect.stringContaining("next: rollcall ps, for what runs, or rollcall board"),
  });
  for (const at of ["fleet", inside]) expect(rollcall(at, "init").text).toContain("already-a-fleet");
  expect(rollcall(inside, "validate")).toMatchObject({ status: 0 });
});

it("init writes an AGENTS.md whose commands work without a key, and keeps one that exists", () => {
  expect(rollcall(".", "init", "assisted", "--verbose").text).toContain("wrote AGENTS.md");
  const notes = readFileSync(join(directory, "assisted/AGENTS.md"), "utf8");
  expect(notes).toContain("can use your SSH agent");
  rollcall("assisted", "node", "add", "n1", "--class", "server", "--address", "203.0.113.10");
  const values = { WORDS: "secrets", NODE: "n1", CODE: "locked" };
  const commands = [...notes.matchAll(/^rollcall (.*?) +#/gm)].map(([, command]) => command.split(" "));
  const statuses = commands.map((words) => rollcall("assisted", ...words.map((word) => values[word] ?? word)).status);
  // The board exits with 1, because nothing is applied yet.
  expect(statuses).toEqual([0, 0, 0, 0, 1, 0]);

  mkdirSync(join(directory, "instructed"));
  writeFileSync(join(directory, "instructed/AGENTS.md"), "ours\n");
  expect(rollcall(".", "init", "instructed")).toMatchObject({ status: 0, text: expect.not.stringContaining("AGENTS") });
  expect(readFileSync(join(directory, "instructed/AGENTS.md"), "utf8")).toBe("ours\n");
});

it("init --authority writes the SSH certificate authority resources shown in docs/guides/ssh-certificates.md", () => {
  const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIDJVuyQ5VxJbz0HAjoXZmDlmuPpVrqODmYpkOS8Q2Vog ours";
  writeFileSync(join(directory, "authority.pub"), `${key}\n`);
  expect(rollcall(".", "init", "signed", "--authority", "nothing.pub")).toMatchObject({ status: 64 });
  expect(rollcall(".", "init", "signed", "--authority", join(directory, "authority.pub"))).toMatchObject({ status: 0 });
  const page = readFileSync("docs/guides/ssh-certificates.md", "utf8");
  const [, resources = ""] = /```yaml\n( {2}- type: file[\s\S]*?)```/.exec(page) ?? [];
  const role = readFileSync(join(directory, "signed/host-roles/host.yaml"), "utf8");
  expect(role.endsWith(resources.replace(/ssh-ed25519 AAAA….*/, key))).toBe(true);
  expect(rollcall("signed", "validate")).toMatchObject({ status: 0, text: "valid\n" });
});

it("a command name from another tool gets a hint with the rollcall equivalent", () => {
  expect(rollcall("fleet", "events")).toMatchObject({ status: 64, text: expect.stringContaining("rollcall history") });
  const { text } = rollcall("fleet", "node", "delete", "n1");
  expect(text).toBe("error usage: unknown command 'delete'\n  next: rollcall node remove NAME\n");
});

it("bash completion offers commands, options, nodes and roles", () => {
  const script = rollcall("fleet", "completion", "bash").text;
  const complete = (...words: string[]) => {
    const ask = `COMP_WORDS=(rollcall ${words.join(" ")} ""); COMP_CWORD=${words.length + 1}; _rollcall; echo "\${COMPREPLY[@]}"`;
    const { stdout } = spawnSync("bash", ["-c", `${script}\n${ask}`], { cwd: join(directory, "fleet") });
    return stdout.toString().trim().split(" ");
  };
  expect(complete()).toEqual(expect.arrayContaining(["validate", "node", "reconcile"]));
  expect(complete("node")).toEqual(expect.arrayContaining(["add", "show"]));
  expect(complete("node", "show")).toContain("n1");
  expect(complete("plan")).toContain("--diff");
  expect(complete("logs")).toEqual(expect.arrayContaining(["role:host", "n1"]));
  expect(complete("logs", "role", ":")).toContain("host");
  expect(complete("exec", "--role")).toContain("host");
  const hostile = join(directory, "fleet/host-roles/$(echo expanded).yaml");
  writeFileSync(hostile, "");
  const offered = complete("exec", "--role");
  rmSync(hostile);
  expect(offered).not.toContain("expanded");
});

it("an idle reconcile, board or plan runs a fixed few git commands, and neither locks nor pushes", () => {
  const git = (...words: string[]) => {
    const person = ["-c", "user.name=Ada", "-c", "user.email=ada@example.org"];
    execFileSync("git", [...person, ...words], { cwd: join(directory, "idle"), stdio: "pipe" });
  };
  rollcall(".", "init", "idle");
  for (let index = 0; index < 30; index++) {
    const role = `role: r${index}\nversion: 1\ndescription: One.\nresources:\n  - { type: directory, path: /srv/r${index} }\n`;
    writeFileSync(join(directory, `idle/host-roles/r${index}.yaml`), role);
  }
  git("add", "-A");
  for (let index = 0; index < 5; index++) git("commit", "--quiet", "--allow-empty", "-m", `${index}`);
  const asked = (...verb: string[]) => {
    rmSync(trace, { force: true });
    rollcall("idle", ...verb);
    // Commands that the remote side starts are not counted.
    return [...readFileSync(trace, "utf8").matchAll(/built-in: git (?!upload-pack)(\S+)/g)]
      .map(([, word]) => word)
      .sort();
  };
  expect(rollcall("idle", "reconcile").status).toBe(0);
  const counting = ["cat-file", "diff-tree", "rev-list"];
  const local = ["cat-file", "config", "ls-files", ...counting];
  for (const verb of ["reconcile", "board"]) expect(asked(verb)).toEqual(local.toSorted());
  // A plan also looks for new Compose files.
  expect(asked("plan")).toEqual([...local, "ls-files"].toSorted());
  git("init", "--quiet", "--bare", "../idle.git");
  git("remote", "add", "origin", "../idle.git");
  git("push", "--quiet", "origin", "main", "observed", "observed-lock");
  git("fetch", "--quiet");
  for (const verb of ["reconcile", "board"]) {
    rollcall("idle", verb);
    expect(asked(verb)).toEqual([...local, "ls-remote", "ls-remote"].toSorted());
  }
});

it("board --at shows an earlier generation, and commands warn about unpushed commits", () => {
  const git = (...words: string[]) => execFileSync("git", words, { cwd: join(directory, "idle"), encoding: "utf8" });
  const [now, then] = ["2026-11-02T12:00:00Z", "2026-11-01T12:00:00Z"];
  const text = readFileSync(join(directory, "idle/roster/fleet.yaml"), "utf8");
  const person = ["-c", "user.name=Ada", "-c", "user.email=ada@example.org"];
  for (const [at, generation] of [
    [then, 1],
    [now, 2],
  ] as const) {
    writeFileSync(
      join(directory, "idle/roster/fleet.yaml"),
      text.replace(/generation: \d+/, `generation: ${generation}`),
    );
    const environment = { ...process.env, GIT_COMMITTER_DATE: at };
    const words = [...person, "commit", "--quiet", "--allow-empty", "-am", at];
    execFileSync("git", words, { cwd: join(directory, "idle"), env: environment });
  }
  git("push", "--quiet", "--force", "origin", "main");
  const board = (...words: string[]) => JSON.parse(rollcall("idle", "board", "--json", ...words).text);
  expect(board()).toMatchObject({ generation: 2, at: null });
  expect(board("--at", "2026-11-01")).toMatchObject({ generation: 1, at: "2026-11-01T23:59:59.999Z", silent: [] });
  expect(rollcall("idle", "board", "--at", "yesterday").status).toBe(64);

  for (const verb of ["board", "reconcile"]) expect(rollcall("idle", verb).notes).toBe("");
  git(...person, "commit", "--quiet", "--allow-empty", "-m", "not pushed");
  const note = "note: your local commits are not on origin/main yet, and do not count before: git push\n";
  for (const words of [["board"], ["node", "list"], ["history"], ["reconcile"]])
    expect(rollcall("idle", ...words).notes).toBe(note);
});

it("init --example copies the example's roles into a valid fleet with its own identity", () => {
  expect(rollcall(".", "init", "--example", "example").status).toBe(0);
  expect(rollcall("example", "validate").status).toBe(0);
  for (const path of ["host-roles", "roster/groups", "roster/nodes"])
    execFileSync("diff", ["-r", path, join(directory, "example", path)]);
  const ours = parse(readFileSync("roster/fleet.yaml", "utf8"));
  const copy = parse(readFileSync(join(directory, "example/roster/fleet.yaml"), "utf8"));
  expect(copy).toEqual({
    ...ours,
    github: { allow_comments: ["rollback", "rollback-to"] },
    generation: 1,
    fleet: { id: expect.not.stringContaining(ours.fleet.id) },
  });
  expect(rollcall("example", "node", "set", "core", "address=192.0.2.1").status).toBe(0);
  expect(rollcall("example", "secret", "list").text).toContain("staging_db_password");
});

it("node set gives two nodes a missing variable, one after the other", () => {
  rollcall(".", "init", "lacking");
  const write = (path: string, value: object): void => {
    mkdirSync(join(directory, "lacking", path, ".."), { recursive: true });
    writeFileSync(join(directory, "lacking", path), stringify(value));
  };
  const resources = [{ type: "file", path: "/etc/color", content: "{{ color }}", template: true }];
  write("host-roles/paint.yaml", { role: "paint", description: "Paint.", resources });
  for (const name of ["a", "b"])
    write(`roster/nodes/${name}.yaml`, { name, class: "server", address: `${name}.example.org`, roles: ["paint"] });
  expect(rollcall("lacking", "validate").text).toContain("undefined-variable");
  for (const name of ["a", "b"]) expect(rollcall("lacking", "node", "set", name, "vars.color=red").status).toBe(0);
  expect(rollcall("lacking", "validate").status).toBe(0);
});

it("init in a repository of stacks changes no file, and its commands commit only the fleet", () => {
  const { root, commit, write, git } = gitFleet();
  write({ "stacks/wiki/compose.yaml": "", ".gitattributes": "* text=auto\n", keys: "own\n", "roster/notes": "" });
  symlinkSync("../keys", join(root, "roster/known_hosts"));
  const before = commit();
  write({ "stacks/wiki/.env": "KEY=decrypted\n" });
  const remote = join(directory, "stacks.git");
  git("clone", "--quiet", "--bare", ".", remote);
  git("remote", "add", "origin", remote);
  git("push", "--quiet", "--set-upstream", "origin", "main");

  const { text } = rollcall(".", "init", root);
  expect(text).toContain("--stacks --sources /");
  execFileSync("sh", ["-c", /git add .*/.exec(text)[0]], { cwd: root });
  expect(git("diff", "--name-status", before, "origin/main")).toBe(
    "A\tAGENTS.md\nA\thost-roles/host.yaml\nA\troster/fleet.yaml\n",
  );
});
