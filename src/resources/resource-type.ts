import type { z } from "zod";
import type { StatedFact } from "../model/aging/aging-facts.ts";
import type { FileContent } from "../model/file-content.ts";
import type { NodeFacts } from "../model/node/node-facts.ts";
import type { NodeQueries, SecretTextQuery } from "../model/node/node-query.ts";
import type { Code } from "../model/node/release-record.ts";
import type { ReportedFields } from "../simulation/from-report.ts";
import type { MemoryNode } from "../simulation/memory-node.ts";
import type { AccessCapability } from "./capabilities/access.ts";
import type { AccountsCapability } from "./capabilities/accounts.ts";
import type { ContentCapability } from "./capabilities/content.ts";
import type { DataCapability } from "./capabilities/data.ts";
import type { EditCapability } from "./capabilities/edits.ts";
import type { FileCapability } from "./capabilities/file.ts";
import type { IssuedCapability } from "./capabilities/issued.ts";
import type { KeptProperty } from "./capabilities/keep.ts";
import type { NetworkCapability } from "./capabilities/network.ts";
import type { OrderCapability } from "./capabilities/order.ts";
import type { PackingCapability } from "./capabilities/packing.ts";
import type { ParcelCapability } from "./capabilities/parcel.ts";
import type { ProvidesCapability } from "./capabilities/provides.ts";
import type { SideEffectsCapability } from "./capabilities/side-effects.ts";
import type { TemplatingCapability } from "./capabilities/templating.ts";
import type { TriggersCapability } from "./capabilities/triggers.ts";
import type { UnverifiedCapability } from "./capabilities/unverified.ts";
import type { ContainerSettings, DeclaredImages } from "./compose/container-settings.ts";
import type {
  Action,
  CompareContext,
  DeclaredResource,
  FormerPart,
  Interruption,
  ObservedResourceState,
  ResourceBinding,
  ResourceFinding,
  ResourceProblem,
  ResourceSpec,
  ReviewableScript,
  SecretValues,
  WrittenResource,
} from "./contract.ts";
import type { BackupSettings } from "./data/data-set.ts";
import type { PathWrite } from "./path-write.ts";
import type { ResourceDocs } from "./resource-docs.ts";
import type { Service } from "./service-contract.ts";

/** The definition of a resource type: its schema, node queries, comparison and actions. All functions are pure. */
export interface ResourceType<R extends ResourceSpec = ResourceSpec> {
  readonly type: R["type"];
  /** If true, an error on such a resource keeps its whole unit from starting on that node. */
  readonly guards?: true;
  /**
   * If true, the resource is applied once rather than enforced, so a difference does not mean that someone changed the
   * node.
   */
  readonly appliesOnce?: true;
  /** The properties that `keep` can take over from a node. Each is a reason code, a key and an observed field. */
  readonly keeps?: readonly KeptProperty[];
  /**
   * The keys that digests contain even while they have their default, because release 0.1.0 hashed them that way.
   * This is a stored format: never add to it, and never change one of these defaults.
   */
  readonly alwaysHashed?: readonly string[];
  /** Returns the detail that a plan shows beside the action, such as a link's target, or an empty string. */
  describe?(spec: R, finding: ResourceFinding): string;
  /**
   * Prepares a plan's simulated node with the resource's preconditions. If `isLeaving`, the resource is newly absent
   * and must be created here so that the plan shows its removal.
   */
  seed?(node: MemoryNode, spec: R, isLeaving: boolean): void;
  /**
   * Sets a simulated node to the state that an audit observed. Without this hook, the plan repeats the audit's drift
   * item. `params` are those of the action that the audit proposed.
   */
  replay?(node: MemoryNode, declared: ReportedFields, observed: ReportedFields | null, params: ReportedFields): void;
  /** A one-line description for the documentation. */
  readonly summary: string;
  /** A description of what the type reads from a node, for the documentation. */
  readonly query: string;
  /** The remaining content of the type's documentation page. */
  readonly docs: ResourceDocs;
  /** The strict schema of a declaration. It parses string scalars and fills in defaults, including the id. */
  readonly schema: z.ZodType<R>;
  /** Validates one resource in the context of the other resources of its role. */
  problems(resource: DeclaredResource<R>, siblings: readonly DeclaredResource[]): readonly ResourceProblem[];
  /** Fills in values that are known only at run time, such as secrets, before the resource is compared. */
  bind?(resource: DeclaredResource<R>, binding: ResourceBinding): DeclaredResource<R>;
  /** Returns the secret references in the declaration. */
  secretRefs?(spec: R): readonly string[];
  /** Returns those of them whose values stay on the node, if some are only used in passing. */
  heldSecretRefs?(spec: R): readonly string[];
  /**
   * Corrects the type's own `secret-rotated` where the node's history shows no new value. `unrecorded` are the references
   * of which the history knows nothing, as in a file that rollcall has never written.
   */
  confirmRotation?(spec: R, finding: ResourceFinding, unrecorded: readonly string[]): ResourceFinding;
  /** Returns a query that reads the resource's file without transferring its secrets, or null if it has no secrets. */
  secretText?(resource: DeclaredResource<R>): SecretTextQuery | null;
  /**
   * Returns every path whose content or attributes the declaration decides, with what it puts there. Plans find changes
   * of access through it. The list must have the same length and order before and after {@link bind}.
   */
  writes(resource: DeclaredResource<R>): readonly PathWrite[];
  /** Returns the path of the file whose diff the plan shows. Secrets appear in the diff as references. */
  shownPath?(spec: R): string;
  /** Returns every shell script that the resource may run on a node, so that reviewers can see them. */
  runs?(spec: R): readonly ReviewableScript[];
  /**
   * Returns keys for what the resource owns on a node, such as `path:/etc/x` or `package:caddy`. Two roles must not
   * declare the same key differently.
   */
  assets(spec: R): readonly string[];
  /** Returns the resource's dependencies other than its assets and its `path`, `owner` and `group`. */
  needs?(spec: R, facts: NodeFacts): Partial<Record<"paths" | "accounts" | "groups", readonly (string | undefined)[]>>;
  /** Returns whether two roles of a node may have these different declarations for the same asset. */
  agrees?(one: R, other: R): boolean;
  /**
   * Expands a composite resource into its parts, or returns null if it is not composite. `list` lists the files of a
   * source directory.
   */
  expand?(spec: R, list: (source: string) => readonly string[]): readonly WrittenResource[] | null;
  /**
   * Returns the parts of an expanded composite, after `resource`, which is one of them, has read their rendered content.
   * `filesDirectory` is where the role's files are in the repository. `outer` are the resources above it at `outerPaths`.
   */
  complete?(
    resource: DeclaredResource<R>,
    parts: readonly DeclaredResource[],
    filesDirectory: string,
    outer: readonly DeclaredResource[],
  ): readonly DeclaredResource[];
  /** Returns the files and directories that a completed composite reads apart from its own parts, even missing ones. */
  outerPaths?(spec: R): readonly string[];
  /** Returns the files that were parts of this composite in an earlier version, and are still on the node. */
  formerParts?(resource: DeclaredResource<R>, facts: NodeFacts): readonly FormerPart[];
  /**
   * Returns whether the operations depend on the node's current state, so the node must be read again after an earlier
   * package or command.
   */
  readsEarlier?(spec: R): boolean;
  /** Returns whether a change could break SSH access, so that a new connection must confirm it. */
  mayLockOut?(spec: R): boolean;
  /** Returns the future content of `shownPath`, for types where that differs from the resource's own content. */
  shownContent?(resource: DeclaredResource<R>, facts: NodeFacts): FileContent | null;
  /**
   * For a file whose content on the node is never shown, returns a stand-in that differs from the declaration in the same
   * places and has none of the node's values, or null. `resource` has references in place of its secrets.
   */
  maskedContent?(resource: DeclaredResource<R>, finding: ResourceFinding, facts: NodeFacts): string | null;
  /** Returns the user-written shell commands that every check runs, by manifest key. */
  auditChecks?(spec: R): Readonly<Record<string, string>>;
  /** `bound` is given when the queries will be sent to a node. */
  queries(spec: R, secrets?: SecretValues, bound?: DeclaredResource<R>): NodeQueries;
  /**
   * Extracts the resource's observed state from the node's facts, or returns null if the resource does not exist there.
   */
  observe(resource: DeclaredResource<R>, facts: NodeFacts): ObservedResourceState | null;
  /** Compares the resource with the node's facts. Returns null if the node matches the declaration. */
  compare(resource: DeclaredResource<R>, facts: NodeFacts, context: CompareContext): ResourceFinding | null;
  /** Returns what a repair can still do with what is on the node, if the resource's own finding is withheld. */
  compareInPlace?(resource: DeclaredResource<R>, facts: NodeFacts, context: CompareContext): ResourceFinding | null;
  /** Returns what the node must renew by itself, and by when. The board, the audit, its issue and the metrics show it. */
  agingFacts?(resource: DeclaredResource<R>, facts: NodeFacts): readonly StatedFact[];
  /** Returns how the resource backs its node up, or null if it does not. */
  backsUp?(spec: R): BackupSettings | null;
  /** If true, the resource installs the node's self-check, whose records runs and audits refresh. */
  readonly isSelfCheck?: true;
  /**
   * Returns whether the resource already exists on the node in any form. rollcall does not own such a resource, and
   * never removes it on release.
   */
  stands(resource: DeclaredResource<R>, facts: NodeFacts): boolean;
  /**
   * Returns the manifest keys that remove the resource once it is no longer declared. Returns `"stays"` if it cannot be
   * removed, and null if it was declared absent.
   */
  removal(spec: R): Readonly<Record<string, string>> | "stays" | null;
  /**
   * Returns the ordered actions that resolve a finding. It is never called for `noop`, and a failed action skips the
   * rest.
   */
  actions(resource: DeclaredResource<R>, finding: ResourceFinding, facts: NodeFacts): readonly Action[];
  /** Returns why a role must not go back unasked from this declaration to an earlier one, as a phrase such as "runs a job". */
  whyIrreversible?(spec: R, earlier: R | undefined, isChanged: boolean): string | null;
  /** Returns the part of a declaration that can change data for good. */
  codeOf?(spec: R): Code | null;
  /** Returns the service that the resource manages. */
  service?(spec: R): Service;
  /** Returns the containers that the resource runs, for trust changes, rehearsals and the order of changes. */
  containers?(spec: R): readonly ContainerSettings[];
  /** Returns the images of those containers, to decide whether a change needs a review. */
  images?(resource: DeclaredResource<R>, siblings: readonly DeclaredResource[]): DeclaredImages;
  /** Returns how a change interrupts a service, or null if it does not. Types without this hook never interrupt. */
  interrupts?(change: Pick<ResourceFinding, "verb" | "reasons" | "params">): Interruption | null;
  /** Returns whether a change starts a stack that the node does not have, so that its failure takes nothing down. */
  isFirstStart?(spec: R, finding: ResourceFinding, facts: NodeFacts): boolean;
  /** If a change takes over a running stack, returns the files that are read only when its containers are created. */
  sourcesInTakeover?(spec: R, facts: NodeFacts): readonly string[] | null;
  /** Returns what the result of a successful apply must tell the operator. */
  remarks?(resource: DeclaredResource<R>, facts: NodeFacts): readonly string[];
  /** Returns the declared state. Without this member, the resource cannot be declared absent or stopped. */
  state?(spec: R): "present" | "absent" | "started" | "stopped" | "disabled" | undefined;
  /** The keys whose old and new values a plan shows, because no diff does. */
  readonly shownKeys?: readonly string[];
  readonly accounts?: AccountsCapability<R>;
  readonly content?: ContentCapability<R>;
  readonly file?: FileCapability<R>;
  readonly network?: NetworkCapability<R>;
  readonly provides?: ProvidesCapability<R>;
  readonly sideEffects?: SideEffectsCapability<R>;
  readonly triggers?: TriggersCapability<R>;
  readonly access?: AccessCapability<R>;
  readonly data?: DataCapability<DeclaredResource<R>>;
  readonly edits?: EditCapability<DeclaredResource<R>>;
  readonly issued?: IssuedCapability<R>;
  readonly order?: OrderCapability;
  readonly packing?: PackingCapability<R>;
  readonly parcel?: ParcelCapability<R, DeclaredResource<R>>;
  readonly templating?: TemplatingCapability;
  readonly unverified?: UnverifiedCapability<DeclaredResource<R>>;
}
