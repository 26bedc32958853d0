// Runs commands in a clone that another operator has overtaken, and writes what happened to DIRECTORY/results.json.
import { cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { gitIn } from "../../../support/git-remote/git-in.ts";
import { callsIn } from "./calls.ts";
import { callsOf } from "./command-calls.ts";
import { runCommand } from "./command-runner.ts";
import { enterStates } from "./fleet-states.ts";
import { machines } from "./machines.ts";
import { createKey, MemoryFleet, RELEASE } from "./memory-fleet.ts";

const COMMITTER = ["-c", "user.name=t", "-c", "user.email=t@example.org"];
const root = process.argv[2] ?? "";
const origin = join(root, "origin.git");
const current = join(root, "current");
const behind = new MemoryFleet(root);

function appRole(version: number): string {
  const resources = [
    { type: "file", path: "/srv/app-version", content: `${version}` },
    { type: "file", path: "/srv/app-limits", content: "declared" },
  ];
  return JSON.stringify({ role: "app", description: "An application.", resources });
}

async function mergeInCurrent(version: number): Promise<void> {
  writeFileSync(join(current, "host-roles/app.yaml"), appRole(version));
  await runCommand(current, ["generation", "bump"]);
  gitIn(current, ...COMMITTER, "commit", "-qam", `version ${version}`);
  gitIn(current, "push", "-q", "origin", "main");
}

/** Saves the remote, both clones and the nodes, and returns a function that brings them back. */
function saveAll(): () => void {
  const restoreBehind = behind.save();
  const saved = [join(origin, "refs"), join(current, ".git/refs")].map((refs) => {
    const copy = join(root, crypto.randomUUID());
    cpSync(refs, copy, { recursive: true });
    return { refs, copy };
  });
  return () => {
    behind.git("checkout", "-qf", "main");
    for (const { refs, copy } of saved) {
      rmSync(refs, { recursive: true });
      cpSync(copy, refs, { recursive: true });
    }
    gitIn(current, "reset", "-q", "--hard");
    restoreBehind();
  };
}

/** Runs a command, and asks the remote whether it wrote observed state. */
async function watch(directory: string, words: readonly string[], input?: string) {
  const tips = () => gitIn(origin, "for-each-ref", "refs/heads/observed", "refs/heads/observed-live");
  const before = tips();
  const printed = await runCommand(directory, words, input);
  return { ...printed, hasRecorded: tips() !== before };
}

for await (const state of enterStates(behind)) if (state === "applied") break;
behind.write({ "host-roles/app.yaml": appRole(1) });
for (const node of ["n1", "n2", "n3"]) await behind.succeeds(`node set ${node} roles+=app`);
behind.merge();
await behind.succeeds("reconcile");
gitIn(root, "init", "-q", "--bare", "-b", "main", origin);
behind.git("remote", "add", "origin", origin);
behind.git("config", "rollcall.remoteRetrySeconds", "0");
behind.git("push", "-qu", "origin", "--all");
gitIn(root, "clone", "-q", origin, current);
const shallow = join(root, "shallow");
gitIn(root, "clone", "-q", "--depth=1", `file://${origin}`, shallow);
const oldMain = behind.git("rev-parse", "HEAD");

const stories: Record<string, unknown> = {};
async function tell(name: string, directory: string, command: string): Promise<void> {
  stories[name] = await watch(directory, command.split(" "));
}

await mergeInCurrent(2);
await tell("audit before the rollout", behind.directory, "audit");
await tell("rollout", current, "reconcile");
behind.git("update-ref", "refs/remotes/origin/main", oldMain);
const restore = saveAll();

putFile(machines.nodes.get("n2"), "/srv/app-limits", "edited");
await tell("audit, not fetched", behind.directory, "audit");
await tell("audit, fetched", behind.directory, "audit");
await tell("audit, shallow", shallow, "audit");
await tell("next run", current, "reconcile");
behind.git("pull", "-q");
await tell("audit, pulled", behind.directory, "audit");
restore();

behind.git("switch", "-qc", "topic");
behind.merge({ "host-roles/newer.yaml": behind.read("host-roles/newer.yaml").replace("Newer", "Other") });
await tell("plan, branch", behind.directory, "plan");
await tell("audit, branch", behind.directory, "audit");
restore();

behind.git("remote", "set-url", "origin", join(root, "missing.git"));
await tell("check, unreachable", behind.directory, "check --role base");
await tell("audit, unreachable", behind.directory, "audit");
behind.git("remote", "set-url", "origin", origin);
restore();

gitIn(current, ...COMMITTER, "commit", "-q", "--amend", "-m", "rewritten");
gitIn(current, "push", "-qf", "origin", "main");
await tell("plan, rewritten", current, "plan");
await tell("audit, rewritten", current, "audit");
restore();

const scratch = join(root, "scratch");
mkdirSync(scratch);
createKey(join(scratch, "signer"));
const site = { release: RELEASE, repository: behind, scratch, keyFile: behind.keyFile, environment: process.env };
const calls: object[] = [];
for await (const { command, words, input } of callsOf(site, callsIn("upgraded"), restore)) {
  // Each command has to notice by itself, without an earlier one's fetch.
  behind.git("update-ref", "refs/remotes/origin/main", oldMain);
  const call = await watch(behind.directory, words, input);
  const board = call.hasRecorded ? await runCommand(current, ["board", "--unit", "role:app"]) : null;
  calls.push({ command, ...call, app: board && JSON.parse(board.json).units[0].standing });
}
writeFileSync(join(root, "results.json"), JSON.stringify({ stories, calls }));
