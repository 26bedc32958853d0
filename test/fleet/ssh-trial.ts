import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { sshTransport } from "../../src/adapters/ssh/transport.ts";
import type { NodeTarget } from "../../src/model/node/node.ts";
import type { NodeFacts } from "../../src/model/node/node-facts.ts";
import type { ChangeRequest, Step } from "../../src/model/node/node-operation.ts";
import { NO_QUERIES } from "../../src/model/node/node-query.ts";
import type { ChangeResult, Observation, Transport } from "../../src/ports/transport.ts";
import type { Fleet } from "./fleet.ts";
import type { FleetNode } from "./fleet-node.ts";

/**
 * Opens a transport with the fleet's key as a controller would, optionally with other known hosts or a faster
 * keepalive.
 */
export function openTransport(
  fleet: Fleet,
  options: { readonly knownHosts?: string; readonly keepaliveIntervalMs?: number } = {},
): Promise<Transport> {
  const { knownHosts, keepaliveIntervalMs } = options;
  return sshTransport({
    knownHostsFile: knownHosts === undefined ? fleet.knownHostsFile : writeKnownHosts(knownHosts),
    environment: { ROLLCALL_SSH_KEY_FILE: fleet.keyFile },
    ...(keepaliveIntervalMs === undefined ? {} : { keepaliveIntervalMs }),
  });
}

const directories: string[] = [];

function writeKnownHosts(text: string): string {
  const directory = mkdtempSync(join(tmpdir(), "rollcall-known-hosts-"));
  directories.push(directory);
  const file = join(directory, "known_hosts");
  writeFileSync(file, text);
  return file;
}

/** Removes the temporary known_hosts files. Call it from `afterAll`. */
export function removeKnownHosts(): void {
  for (const directory of directories.splice(0)) rmSync(directory, { recursive: true, force: true });
}

export function targetOf(node: FleetNode, parts: Partial<NodeTarget> = {}): NodeTarget {
  return {
    name: node.name,
    os: "linux",
    address: node.address,
    port: node.port,
    user: "ops",
    become: "sudo",
    transport: "ssh2",
    jump: null,
    connectTimeoutMs: 10_000,
    stepTimeoutMs: 30_000,
    visitTimeoutMs: 600_000,
    ...parts,
  };
}

/** Builds a step of the given role that runs one line of shell. */
export function commandStep(run: string, role = "role"): Step {
  return { role, resource: `command:${run}`, needs: [role], operations: [{ do: "run-command", run, creates: null }] };
}

/** The request that a controller would send after it has read `facts`. */
export function requestFor(runId: string, facts: NodeFacts, steps: readonly Step[]): ChangeRequest {
  return {
    runId,
    fence: { epoch: (facts.fence?.epoch ?? 0) + 1, seen: facts.fence, lastRun: facts.lastRun },
    steps,
    queries: NO_QUERIES,
    stepTimeoutMs: 30_000,
  };
}

export async function factsOf(transport: Transport, target: NodeTarget): Promise<NodeFacts> {
  return factsIn(await transport.observe(target, NO_QUERIES));
}

export function factsIn(result: Observation | ChangeResult): NodeFacts {
  if (result.kind === "failure") throw new Error(`${result.outcome}: ${result.message}`);
  return result.facts;
}

/** Observes the node and then changes it, as one run does. */
export async function runOn(
  transport: Transport,
  target: NodeTarget,
  runId: string,
  steps: readonly Step[],
): Promise<ChangeResult> {
  return transport.change(target, requestFor(runId, await factsOf(transport, target), steps), () => {});
}

/** Returns the step states of a change, and throws if it did not run. */
export function statesOf(result: ChangeResult): readonly string[] {
  if (result.kind !== "changed") throw new Error(`not changed: ${JSON.stringify(result)}`);
  return result.steps.map(({ state }) => state);
}

/**
 * Builds a step that signals its start, waits to be released, and then appends `line` to /root/out. It uses FIFOs on
 * the node.
 */
export async function holdStep(
  node: FleetNode,
  line: string,
): Promise<{
  readonly step: Step;
  begun(): Promise<void>;
  letGo(): Promise<void>;
}> {
  const pipes = `/root/${line}`;
  await node.exec(`rm -f ${pipes}-begun ${pipes}-go; mkfifo ${pipes}-begun ${pipes}-go`);
  return {
    step: commandStep(`echo x >${pipes}-begun; read -r _ <${pipes}-go; echo ${line} >>/root/out`),
    begun: async () => void (await node.exec(`cat ${pipes}-begun`)),
    letGo: async () => void (await node.exec(`echo x >${pipes}-go`)),
  };
}

/** Returns the lines that the steps have written, and clears them for the next test. */
export async function takeOutput(node: FleetNode): Promise<readonly string[]> {
  const { stdout } = await node.exec("cat /root/out 2>/dev/null; rm -f /root/out");
  return stdout.split("\n").slice(0, -1);
}

/** Waits until the node's rollback guards have rolled back or found that they are no longer needed. */
export async function untilUnguarded(node: FleetNode): Promise<void> {
  // This reads the cgroups, because polling systemctl is expensive.
  const isGuarded = 'set -- /sys/fs/cgroup/system.slice/rollcall-undo-*; [ -e "$1" ]';
  const { code } = await node.exec(`timeout 30 sh -c 'while ${isGuarded}; do sleep 0.2; done'`);
  if (code !== 0) throw new Error("a guard is still at work after 30 s");
}

/** Waits on the node until no run holds its lock. */
export async function untilIdle(node: FleetNode): Promise<void> {
  await node.exec("flock /var/lib/rollcall/lock true", { timeoutMs: 60_000 });
}
