import { stageNameOf } from "../../../../desired/stage-of.ts";
import { observeAfterWork } from "../../../../engine/node/await-data-work.ts";
import { nodeTarget } from "../../../../engine/node/node-work.ts";
import type { RunContext } from "../../../../engine/node/run-context.ts";
import { NO_QUERIES } from "../../../../model/node/node-query.ts";
import { stackReadingOf } from "../../../../observed/stack-readings.ts";
import { listDataHolders, sharesStage } from "../../../../plan/data/data-ledger.ts";
import { dataStatusOf } from "../../../../resources/data/node-records.ts";
import { serviceNames } from "../../../../resources/declared-services.ts";
import { TRANSFER_MS } from "../../../../shell/backup/backup-operations.ts";
import { DATA_STATUSES } from "../../../../shell/backup/backup-queries.ts";
import { comparedAssignmentsOf } from "../../../../units/index.ts";
import { dataOf, type RoleData } from "../../../../units/node-data.ts";
import { NodeRepository } from "../../node-repository.ts";
import { type MoveOrder, refusal } from "../restore-order.ts";
import type { RestoreFleet } from "../restore-run.ts";

/** The node from which data moves. */
export type DataSource = AnsweringSource | UnavailableSource;

export interface AnsweringSource {
  /** Its name as it was typed. */
  readonly from: string;
  readonly names: readonly string[];
  readonly isAnswering: true;
  readonly repository: NodeRepository;
  /** The services that its other roles declare, which have to run again after the last backup. */
  readonly sharedUnits: readonly string[];
  /** Whether it has already stopped all this data for a move, so that its last backup has nothing new. */
  readonly hasHandedOver: boolean;
  /** Returns the images that a stack runs there. */
  imagesOf(data: string): ReadonlyMap<string, string>;
  /** Returns the storage that its last backup of this data has left out. */
  leftOutOf(data: string): readonly string[];
  /** Reads the id of the backup with which it has handed this data over, if it answers. */
  readLastBackup(data: string): Promise<string | undefined>;
  /** Reads and records the containers that it has now, if it answers. */
  recordContainers(): Promise<void>;
}

interface UnavailableSource {
  readonly from: string;
  readonly names: readonly string[];
  readonly isAnswering: false;
  /** Why it can take no last backup. */
  readonly obstacle: string;
}

/** Only git and observed state decide which node may be stopped and read. Nothing that a node says does. */
export async function openDataSource(
  { node, from }: MoveOrder,
  selected: readonly RoleData[],
  { state, recorder }: RestoreFleet,
  run: RunContext,
): Promise<DataSource> {
  const holders = listDataHolders(state, recorder.observedState);
  const stage = stageNameOf(node, state);
  // All selected data is checked. Its entries name the same node, so the first one serves.
  const [holder] = selected.map(({ set: { name }, role }) => {
    const found = holders.find(
      (holder) =>
        holder.data === name &&
        holder.note === undefined &&
        ["held", "succeeded"].includes(holder.state) &&
        [holder.node, ...holder.aliases].includes(from),
    );
    if (found === undefined || found.node === node.name)
      throw refusal("unknown-source", `${from} is no other node that has held ${name}`, [{ do: "show-board" }]);

    if (!sharesStage(found, { stage }))
      throw refusal(
        "other-stage",
        `${from} is in ${found.stage}, and ${node.name} in ${stage}`,
        "data moves only within a stage",
      );

    if (found.isDeclared)
      throw refusal(
        "source-in-use",
        `main still gives ${name} to ${from}`,
        `take ${role.unit} off ${from}, merge that, and repeat the command`,
      );
    return found;
  });

  const names = [holder?.node ?? from, ...(holder?.aliases ?? [])];
  const without = (obstacle: string): DataSource => ({ from, names, isAnswering: false, obstacle });
  const source = state.nodes.find(({ name }) => name === holder?.node);
  if (source === undefined || source.inactive !== undefined) return without("does not answer");

  const target = nodeTarget(state, source);
  const stacks = selected.flatMap(({ set }) => /^compose:(.*)/.exec(set.name)?.[1] ?? []);
  const queries = { ...NO_QUERIES, stacks, probes: [DATA_STATUSES] };
  const read = await observeAfterWork({ ...target, visitTimeoutMs: TRANSFER_MS }, queries, ({ busy }) => busy, run);
  if (read.kind === "failure") return without("does not answer");

  const { facts } = read;
  const knownMachine = holder?.machine_id ?? null;
  if (knownMachine !== null && knownMachine !== facts.identity.machineId) return without("is another machine now");

  // Only containers say where a stack's data is.
  const removed = stacks.find(
    (name) =>
      !facts.stacks?.containers.some(({ stack }) => stack === name) &&
      !dataStatusOf(`compose:${name}`, facts)["handed-over"],
  );
  if (removed !== undefined) return without(`no longer has the containers of ${removed}`);

  const imagesOf = (data: string): ReadonlyMap<string, string> => {
    const services = facts.stacks?.records.get(data.replace("compose:", ""))?.services ?? [];
    return new Map([...services].map(([service, { image }]) => [service, image]));
  };

  const roles = comparedAssignmentsOf(source, state);
  const needed = new Set([
    ...roles.flatMap(({ resources }) => resources.flatMap(({ spec }) => serviceNames(spec))),
    ...dataOf(roles).flatMap(({ set }) => set.writers),
  ]);
  const sharedUnits = selected.flatMap(({ set }) =>
    set.writers.filter((name) => name.endsWith(".service") && needed.has(name)),
  );

  const recordContainers = async (): Promise<void> => {
    const later = stacks.length === 0 ? null : await run.transport.observe(target, { ...NO_QUERIES, stacks });
    if (later === null || later.kind === "failure") return;
    recorder.containers(
      source.name,
      stackReadingOf(later.facts, run.clock.now(), (text) => run.secrets.redact(text)),
    );
  };

  const readLastBackup = async (data: string): Promise<string | undefined> => {
    const later = await run.transport.observe(target, { ...NO_QUERIES, probes: [DATA_STATUSES] });
    return later.kind === "failure" ? undefined : dataStatusOf(data, later.facts)["handed-over"]?.[0];
  };

  const hasHandedOver = selected.every(({ set }) => dataStatusOf(set.name, facts)["handed-over"] !== undefined);
  return {
    from,
    names,
    isAnswering: true,
    hasHandedOver,
    repository: new NodeRepository(target, run),
    sharedUnits,
    imagesOf,
    leftOutOf: (data) => dataStatusOf(data, facts).uncovered ?? [],
    readLastBackup,
    recordContainers,
  };
}
