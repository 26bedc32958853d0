import { expect, it } from "vitest";
import { gitHistory } from "../../../../../src/adapters/git/git-history.ts";
import { runWorkflows } from "../../../../../src/features/github/workflows/workflows.ts";
import { PLAIN } from "../../../../../src/output/text/colour.ts";
import { textFiles } from "../../../../support/desired/text-files.ts";

const FLEET = "version: 3\ngeneration: 1\nsecrets: { env: [SECRETS] }\n";
const at = (digit: string) => `acme/rollcall@${digit.repeat(40)}`;

/** Simulates .github/workflows as `workflows --write` leaves it. */
class Directory {
  readonly files = new Map<string, string>();
  /** Extra lines for fleet.yaml. */
  more = "";
  rehearses = false;
  /** Other files of the fleet, by path. */
  fleetFiles: Record<string, string> = {};

  async write(version: string, action: string, ...secrets: string[]) {
    const repository = {
      workingTree: async () =>
        textFiles({ "roster/fleet.yaml": FLEET.replace("SECRETS", secrets.join()) + this.more, ...this.fleetFiles }),
    };
    const present = [...this.files].map(([file, text]) => ({ file, text }));
    const write = async (file: string, text: string) => void this.files.set(file, text);
    const { exitCode, text } = await runWorkflows(
      { repository: repository as never, history: gitHistory(".") },
      { version, named: null, released: action, present, write, rehearses: this.rehearses },
    );
    return { exitCode, text: text(PLAIN) };
  }

  change(file: string, from: string, to: string): void {
    const text = this.files.get(file) ?? "";
    expect(text).toContain(from);
    this.files.set(file, text.replace(from, to));
  }
}

it("workflows --write creates four files, and keeps the user's edits when upgrading them", async () => {
  const directory = new Directory();
  expect(await directory.write("1.0.0", at("1"), "A_TOKEN")).toMatchObject({ exitCode: 0 });
  expect([...directory.files.keys()]).toEqual(["pull-request.yml", "reconcile.yml", "audit.yml", "comment.yml"]);
  expect((await directory.write("1.0.0", at("1"), "A_TOKEN")).text).not.toContain("wrote");

  for (const round of [2, 3]) {
    if (round === 2) {
      directory.change("reconcile.yml", "runs-on: ubuntu-24.04", "runs-on: [self-hosted, fleet]");
      directory.change("reconcile.yml", "    steps:\n", "    steps:\n      - run: wg-quick up fleet\n");
    }
    const secrets = ["A_TOKEN", `TOKEN_${round}`];
    const upgraded = await directory.write(`${round}.0.0`, at(String(round)), ...secrets);
    expect(upgraded).toMatchObject({ exitCode: 0, text: expect.stringContaining("reconcile.yml, with your changes") });
    expect(upgraded.text).not.toContain("take over");
    const text = directory.files.get("reconcile.yml");
    expect(text).toContain("runs-on: [self-hosted, fleet]\n");
    expect(text).toContain("- run: wg-quick up fleet\n");
    expect(text).toContain(`uses: ${at(String(round))} # v${round}.0.0\n`);
    expect(text?.match(/(?<=secrets\.)\w*TOKEN\w*/g)).toEqual(secrets);
  }
});

it("workflows --write replaces the SSH key with ssh_signer, even in edited files", async () => {
  const directory = new Directory();
  await directory.write("1.0.0", at("1"));
  directory.change("reconcile.yml", "timeout-minutes: 75", "timeout-minutes: 90");
  directory.more = "ssh_signer: https://ca.example.org/1.0/ssh/sign\n";
  for (const version of ["1.0.0", "2.0.0"]) {
    expect(await directory.write(version, at("1"))).toMatchObject({ exitCode: 0 });
    for (const file of ["reconcile.yml", "audit.yml", "comment.yml"]) {
      const text = directory.files.get(file);
      expect(text).toContain("ssh-signer: https://ca.example.org/1.0/ssh/sign\n");
      expect(text).toContain("id-token: write\n");
      expect(text).not.toContain("ROLLCALL_SSH_KEY");
    }
  }
  expect(directory.files.get("reconcile.yml")).toContain("timeout-minutes: 90");
  directory.more = "";
  await directory.write("2.0.0", at("1"));
  for (const text of directory.files.values()) expect(text).not.toMatch(/signer/);
});

it("workflows --write adds and removes the shard jobs with shard_size, even in an edited file", async () => {
  const directory = new Directory();
  await directory.write("1.0.0", at("1"));
  directory.change("reconcile.yml", "timeout-minutes: 75", "timeout-minutes: 90");
  directory.more = "shard_size: 10000\n";
  expect(await directory.write("1.0.0", at("1"))).toMatchObject({ exitCode: 0 });
  expect(directory.files.get("reconcile.yml")).toMatch(
    /--shard-size\n +10000\n[\s\S]* {2}shard:\n[\s\S]* {2}collect:\n/,
  );
  directory.more = "";
  await directory.write("2.0.0", at("1"));
  expect(directory.files.get("reconcile.yml")).toContain("timeout-minutes: 90");
  expect(directory.files.get("reconcile.yml")).not.toContain("shard");
});

it("workflows --write prints a diff for an edited older template, and writes nothing on a conflict", async () => {
  const directory = new Directory();
  await directory.write("1.0.0", at("1"));
  // A different digest simulates a file that was generated from another template.
  const [, digest = ""] = /\((\w{16})\)/.exec(directory.files.get("audit.yml") ?? "") ?? [];
  directory.change("audit.yml", digest, "0".repeat(16));
  directory.change("audit.yml", "timeout-minutes: 60", "timeout-minutes: 90");
  const { text } = await directory.write("2.0.0", at("2"));
  expect(text).toContain("take over what you need");
  expect(text).toContain("-    timeout-minutes: 90");
  expect(directory.files.get("audit.yml")).toContain("timeout-minutes: 90");

  directory.change("comment.yml", "# v2.0.0", "# v2.0.0, which we like");
  const before = new Map(directory.files);
  const refused = await directory.write("3.0.0", at("3"));
  expect(refused).toMatchObject({ exitCode: 1, text: expect.stringContaining("nothing was written") });
  expect(refused.text).toContain("next: git rm .github/workflows/comment.yml && rollcall workflows --write");
  expect(directory.files).toEqual(before);
});

const NODES = Object.fromEntries(
  ["a", "b"].map((name) => [
    `roster/nodes/${name}.yaml`,
    `name: ${name}\nclass: ${name}\naddress: ${name}.example.org\n`,
  ]),
);
const stages = (staging: string) =>
  `stages: [{ name: staging, match: ["class:a"]${staging} }, { name: production, approval: manual }]\n`;
const HOURS = 'rollout: { hours: "Mon-Fri 08:00-17:00 UTC" }\n';

function schedulesIn({ files }: Directory): string[] {
  const text = [...files.values()].join("");
  const cron = /cron: '(.*)'/.exec(files.get("reconcile.yml"))?.[1];
  return [cron, ...new Set([...text.matchAll(/--schedule\n +(\w+)/g)].map(([, interval]) => interval))];
}

it.each([
  ["no waits", "", "", ["23 */6 * * *", "6h"]],
  ["only an approval", stages(""), "", ["23 */6 * * *", "6h"]],
  ["a soak", stages(", soak: 30m"), "", ["23 * * * *", "1h"]],
  ["rollout.hours", HOURS, "", ["23 * * * *", "1h"]],
  ["a role with rollout.hours", "", HOURS, ["23 * * * *", "1h"]],
])("the workflows of a fleet with %s run only as often as it needs", async (_what, fleet, role, expected) => {
  const directory = new Directory();
  directory.more = fleet;
  directory.fleetFiles = {
    ...NODES,
    "host-roles/host.yaml": `role: host\nversion: 1\ndescription: Base.\n${role}resources: []\n`,
  };
  expect(await directory.write("1.0.0", at("1"))).toMatchObject({ exitCode: 0 });
  expect(schedulesIn(directory)).toEqual(expected);
});

it("an edited workflow gets the schedule that the fleet needs, unless the user edited the schedule", async () => {
  const directory = new Directory();
  await directory.write("1.0.0", at("1"));
  directory.change("reconcile.yml", "timeout-minutes: 75", "timeout-minutes: 90");
  directory.more = HOURS;
  expect(await directory.write("1.0.0", at("1"))).toMatchObject({ exitCode: 0 });
  expect(schedulesIn(directory)).toEqual(["23 * * * *", "1h"]);

  directory.change("reconcile.yml", "23 * * * *", "5 3 * * *");
  directory.more = "";
  expect(await directory.write("2.0.0", at("2"))).toMatchObject({ exitCode: 0 });
  expect(directory.files.get("reconcile.yml")).toMatch(/cron: '5 3 \* \* \*'.*timeout-minutes: 90.*# v2\.0\.0/s);
});

it("workflows --rehearse adds two files, which later calls upgrade with the user's edits until they are deleted", async () => {
  const directory = new Directory();
  directory.rehearses = true;
  await directory.write("1.0.0", at("1"));
  directory.rehearses = false;
  directory.change("rehearsal.yml", "timeout-minutes: 45", "timeout-minutes: 90");
  expect(await directory.write("2.0.0", at("2"))).toMatchObject({ exitCode: 0 });
  expect(directory.files.get("rehearsal.yml")).toContain("timeout-minutes: 90");
  for (const file of ["rehearsal.yml", "rehearsal-comment.yml"]) {
    expect(directory.files.get(file)).toContain(at("2"));
    directory.files.delete(file);
  }
  await directory.write("2.0.0", at("2"));
  expect(directory.files.size).toBe(4);
});

it("the rehearsal workflow gets an ARM runner for ARM nodes, and keeps the user's edits", async () => {
  const directory = new Directory();
  directory.rehearses = true;
  await directory.write("1.0.0", at("1"));
  expect(directory.files.get("rehearsal.yml")).toContain("runs-on: ubuntu-24.04\n");
  directory.change("rehearsal.yml", "cancel-in-progress: true", "cancel-in-progress: false");
  const node = { name: "pi", class: "server", address: "pi.example.org", facts: { architecture: "aarch64" } };
  directory.fleetFiles = { "roster/nodes/pi.yaml": JSON.stringify(node) };
  expect(await directory.write("1.0.0", at("1"))).toMatchObject({ exitCode: 0 });
  expect(directory.files.get("rehearsal.yml")).toMatch(/cancel-in-progress: false.*runs-on: ubuntu-24.04-arm\n/s);
});

it("workflows --write lets the jobs that plan set a status only while github.unattended lists someone", async () => {
  const directory = new Directory();
  await directory.write("1.0.0", at("1"));
  directory.change("pull-request.yml", "timeout-minutes: 20", "timeout-minutes: 25");
  const granted = async (authors: string) => {
    directory.more = `github: { unattended: [${authors}] }\n`;
    expect(await directory.write("1.0.0", at("1"))).toMatchObject({ exitCode: 0 });
    return [...directory.files].flatMap(([file, text]) => Array.from(text.matchAll(/statuses: write/g), () => file));
  };
  expect(await granted('"renovate[bot]"')).toEqual([
    "pull-request.yml",
    "reconcile.yml",
    "comment.yml",
    "comment.yml",
    "comment.yml",
  ]);
  expect(await granted("")).toEqual([]);
});

it.each(["pull-request.yml", "audit.yml"])("another workflow named %s is to be renamed, not removed", async (file) => {
  const directory = new Directory();
  for (const name of [file, `own-${file}`]) directory.files.set(name, "name: Tests\non: push\n");
  const { exitCode, text } = await directory.write("1.0.0", at("1"));
  expect([exitCode, directory.files.size]).toEqual([1, 2]);
  expect(text).toContain(`git mv .github/workflows/${file} .github/workflows/own-own-${file} && rollcall workflows`);
  expect(text).not.toMatch(/git rm|by hand/);
});

it.each([
  ["0.9.0", "0.10.0"],
  ["0.1.0", "0.10.0"],
  ["0.10.9", "0.10.10"],
])("the workflows of %s are upgraded by %s, and not the other way round", async (earlier, later) => {
  const directory = new Directory();
  await directory.write(earlier, at("1"));
  expect(await directory.write(later, at("2"))).toMatchObject({ exitCode: 0 });

  const upgraded = new Map(directory.files);
  expect(await directory.write(earlier, at("1"))).toEqual({
    exitCode: 2,
    text: expect.stringContaining(`written by rollcall ${later}, and this is ${earlier}`),
  });
  expect(directory.files).toEqual(upgraded);
});

it("a flag that the user removed stays removed", async () => {
  const directory = new Directory();
  await directory.write("1.0.0", at("1"));
  directory.change("reconcile.yml", " --replan", "");
  const edited = directory.files.get("reconcile.yml");

  expect(await directory.write("1.0.0", at("1"))).toEqual({
    exitCode: 0,
    text: expect.not.stringContaining("take over"),
  });
  expect(directory.files.get("reconcile.yml")).toBe(edited);
});

it("a pull-request.yml that was split into two jobs keeps both", async () => {
  const directory = new Directory();
  await directory.write("1.0.0", at("1"));
  const check = "  rollcall:\n    if: always()\n    needs: [plan]\n";
  directory.change("pull-request.yml", "  rollcall:\n", "  plan:\n");
  directory.files.set("pull-request.yml", directory.files.get("pull-request.yml") + check);

  expect(await directory.write("2.0.0", at("2"))).toMatchObject({ exitCode: 0 });
  for (const part of ["  plan:\n", at("2"), check]) expect(directory.files.get("pull-request.yml")).toContain(part);
});
