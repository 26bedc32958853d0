import type { z } from "zod";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import type { NodeOperation } from "../../../model/node/node-operation.ts";
import type { CheckQuery, NodeQueries, UnitName } from "../../../model/node/node-query.ts";
import type { ArtifactProblem } from "../artifact.ts";
import type { RuntimeSettings, ServiceSpec, UpgradeSpec } from "../upgrade-spec.ts";

/** How a node's service stands, for the comparison. */
export interface ServiceStatus {
  /** Reason why nothing may be done there: it does not run the profile. null: it does. */
  readonly obstacle: string | null;
  /** What differs from the upgrade: stable codes. */
  readonly differs: readonly string[];
  /** What the running service says of its version; null: nothing. */
  readonly version: string | null;
  /** What else who decides should know of it, one line each. */
  readonly notes?: readonly string[];
}

type Operations = readonly NodeOperation[];

/**
 * How one kind of runtime does what the actions of an upgrade ask for (DESIGN §3.5). The actions know none of them. Each effect may run
 * twice: it looks first whether it is done.
 */
export interface Runtime {
  readonly type: string;
  /** The profile's `runtime:`, a strict object with `type` as a literal. */
  readonly schema: z.ZodObject<{ type: z.ZodLiteral<string> }>;
  /** The program's path; null: the profile has to name it. */
  programOf(runtime: RuntimeSettings): string | null;
  /** Lines of a draft that say where a program comes from. */
  draft(program: string): string;
  /** What is wrong with the address of an artifact; null: nothing can be told without asking for it. */
  addressProblem(url: string): ArtifactProblem | null;

  /** What tells the version of the running service, under `version:<profile>`. */
  versionCheck(service: ServiceSpec): CheckQuery;
  queries(upgrade: UpgradeSpec): NodeQueries;
  status(upgrade: UpgradeSpec, facts: NodeFacts): ServiceStatus;
  /** What a role has brought before. */
  presupposes(upgrade: UpgradeSpec): { readonly units: readonly UnitName[]; readonly files: readonly string[] };
  /** First the service that is away meanwhile, then the files that change: claims such as `unit:api.service`. */
  claims(upgrade: UpgradeSpec): readonly string[];
  /** As long as the service itself may take to start and to stop, milliseconds. */
  startMs(upgrade: UpgradeSpec, facts: NodeFacts): number;
  stopMs(upgrade: UpgradeSpec, facts: NodeFacts): number;

  backUp(upgrade: UpgradeSpec): Operations;
  acquire(upgrade: UpgradeSpec): Operations;
  discard(upgrade: UpgradeSpec): Operations;
  verify(upgrade: UpgradeSpec): Operations;
  stop(upgrade: UpgradeSpec): Operations;
  install(upgrade: UpgradeSpec): Operations;
  writeConfigs(upgrade: UpgradeSpec): Operations;
  reload(upgrade: UpgradeSpec): Operations;
  start(upgrade: UpgradeSpec): Operations;
  /** Watches it after the start, until it is healthy or not. */
  watch(upgrade: UpgradeSpec): Operations;

  undoInstall(upgrade: UpgradeSpec): Operations;
  undoConfigs(upgrade: UpgradeSpec): Operations;
  /** Stops what the upgrade has started. */
  undoStart(upgrade: UpgradeSpec): Operations;
  /** Starts what the upgrade has stopped; definitions are read again first, as they were put back. */
  undoStop(upgrade: UpgradeSpec): Operations;
}
