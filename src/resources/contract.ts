import type { z } from "zod";
import type { RefusalIfNew } from "../kit/diagnostic.ts";
import type { StatedFact } from "../model/aging/aging-facts.ts";
import type { FileContent } from "../model/file-content.ts";
import type { DriftAction, ResourceTypeName, Severity } from "../model/node/drift-item.ts";
import type { NodeFacts } from "../model/node/node-facts.ts";
import type { NodeOperation } from "../model/node/node-operation.ts";
import type { NodeQueries, SecretTextQuery } from "../model/node/node-query.ts";
import type { ProbeQuery } from "../model/node/probe.ts";
import type { Code } from "../model/node/release-record.ts";
import type { EarlierSecrets } from "../model/secret/earlier-secrets.ts";
import type { ReportedFields } from "../simulation/from-report.ts";
import type { MemoryNode } from "../simulation/memory-node.ts";
import type { TemplateScope } from "../templates/render-template.ts";
import type {
  AccessCapability,
  ContainerSettings,
  DeclaredImages,
  EditCapability,
  IssuedCapability,
  OrderCapability,
  PackingCapability,
  ParcelCapability,
  ShippedFiles,
  TemplatingCapability,
  UnverifiedCapability,
} from "./capabilities.ts";
import type { BackupSettings, DataContext, DataSet, ExpectedData, Filling } from "./data/data-set.ts";
import type { PathWrite } from "./path-write.ts";
import type { ResourceDocs } from "./resource-docs.ts";
import type { Service } from "./service-contract.ts";

/** A resource's declaration from a role manifest, with defaults filled in. */
export interface ResourceSpec {
  readonly type: ResourceTypeName;
  readonly id: string;
  /** True if changing the resource may break SSH access, so that a new connection must confirm the change. */
  readonly confirm?: boolean | undefined;
  readonly restarts?: readonly string[] | undefined;
  readonly reloads?: readonly string[] | undefined;
  /** What {@link ResourceType.complete} has read from other resources. It is in no digest and no report. */
  readonly derived?: unknown;
}

/** A resource in its unparsed manifest form, in which every scalar is a string. */
export interface WrittenResource {
  readonly type: ResourceTypeName;
  readonly [key: string]: unknown;
}

/** A resource declaration together with its role and its file content. */
export interface DeclaredResource<R extends ResourceSpec = ResourceSpec> {
  readonly role: string;
  readonly spec: R;
  /** The content to write, or null if the type has no content or the resource is absent. */
  readonly content: FileContent | null;
  /** The files that {@link PackingCapability.pack} collected. */
  readonly files?: ShippedFiles;
  /** For a stack, the SHA-256 of each file that nodes get unchanged, by its path. */
  readonly checksums?: Readonly<Record<string, string>>;
  /** Selectors for the nodes that get the resource. If omitted, all nodes with the role get it. */
  readonly only?: readonly string[];
  /** True if git stores its source as executable, and the fleet tracks that. */
  readonly hasTrackedBit?: true;
  /** True for a directory that a composite resource only needs, so that its role may declare it differently. */
  readonly isImplied?: true;
  /** For a part of a composite resource, the keys of the manifest from which its own keys come. */
  readonly writtenKeys?: Readonly<Record<string, string>>;
  /** The secret values of the current run, set by {@link ResourceType.bind}. */
  readonly secrets?: SecretValues;
  /** The references of the secrets that templates inserted into the declaration or content as placeholders. */
  readonly marked?: readonly string[];
  /** A copy of the bound resource with `<secret NAME>` in place of each secret value, for display and storage. */
  readonly shown?: DeclaredResource;
  /** True if a deferred template filter failed on the value of one of the resource's secrets. */
  readonly hasUnfitSecret?: true;
  /** True if the resource was rendered for a single node, so it may contain that node's name or address. */
  readonly isOwn?: true;
  /** True if the resource belongs to an earlier version and must not be restored, because main has revoked it. */
  readonly isWithheld?: true;
  /** Set while `rollback` returns to this version of the resource, and says whether the release has changed it. */
  readonly returning?: "changed" | "unchanged";
  /** For data, the files in it that its role enforces, the writers that its role does not start, and the names of the role's directories. */
  readonly beside?: {
    readonly files: readonly string[];
    readonly undeclaredWriters: readonly string[];
    readonly directories?: readonly string[];
  };
  /** Set for data in a role that only observes, on a node without a backup. Nothing reads its declaration there. */
  readonly isDataUndeclared?: true;
  /** Set on a node with a `backup`. */
  readonly data?: DataContext;
  /** Set if the ledger says that its data existed before this machine was given it. */
  readonly expectedData?: ExpectedData;
  /** How long a health check is retried after a change, in milliseconds. */
  readonly retryMs?: number;
  /** Returns the drift code for a finding, if this kind of unit has its own codes. */
  readonly codeOf?: (finding: ResourceFinding) => string;
}

/** Access to the secret values that are available in one run. */
export interface SecretValues {
  /** Returns the value for a reference such as `env:API_TOKEN`, or null if this run does not have the secret. */
  valueOf(reference: string): string | null;
  /** Returns a hash of a value that is safe to show in reports. Each run uses a new hash key. */
  hash(value: string): string;
  /** Returns whether the operator allows this secret to return to an earlier value. */
  mayRestore?(reference: string): boolean;
  /** Registers a transformed form of a secret, so that it is also redacted from output. */
  maskAlso?(form: string): void;
  /** Access to earlier values of the secrets. It is absent when nodes are simulated. */
  readonly earlier?: EarlierSecrets;
}

/** The run-time values that a resource may use before it is compared with a node. */
export interface ResourceBinding {
  readonly secrets: SecretValues;
  /** The variables that templates can read. */
  readonly scope: TemplateScope;
}

/** The state of a resource as read from a node, in the form that reports show. */
export type ObservedResourceState = Readonly<Record<string, unknown>>;

/** A difference between a resource and a node. `verb` is the primary action, and `params` holds the details. */
export interface ResourceFinding {
  readonly verb: DriftAction;
  readonly severity: Severity;
  /** Stable reason codes, most important first. Reports show them as `params.reasons`. */
  readonly reasons: readonly string[];
  readonly params: Readonly<Record<string, unknown>>;
}

/** Information about the node's other resources that a comparison may use. */
export interface CompareContext {
  /** The assets (see {@link ResourceType.assets}) of earlier resources on this node that are about to change. */
  readonly changing: ReadonlySet<string>;
  /** The ids of the resources in the same role that are about to change. */
  readonly changingIds: ReadonlySet<string>;
  /** True if an earlier resource is about to change, and so may create something that is missing now. */
  readonly earlierDrift: boolean;
  /** Returns whether any role of the node has a resource that creates this path. */
  readonly isDeclared: (path: string) => boolean;
  /** The resources of all roles of the node. */
  readonly everyResource?: readonly DeclaredResource[];
  /** Returns the paths at or below a directory that any resource of the node declares or writes. */
  readonly declaredPathsWithin?: (directory: string) => readonly string[];
  /**
   * True if the node already has this version of the role, so checks added in a newer release may only warn. Undefined
   * if unknown.
   */
  readonly isApplied?: boolean | undefined;
  /** The names of all roles of which the node has this version. Undefined if unknown. */
  readonly appliedRoles?: ReadonlySet<string> | undefined;
  /** Returns the paths, accounts and groups that the node's present resources depend on. */
  readonly needs?: () => readonly ResourceDependency[];
  /** The resources of the same role, in order. */
  readonly siblings: readonly DeclaredResource[];
}

/** A path, account or group that a resource declares or depends on, and that therefore must not be removed. */
export interface ResourceDependency {
  readonly kind: "path" | "account" | "group";
  readonly name: string;
  readonly by: DeclaredResource;
}

/** How a change interrupts a running service: briefly for a restart or reload, or indefinitely for a stop. */
export type Interruption = "restart" | "reload" | "stop";

/** A validation problem that a resource's schema cannot express. `key` is relative to the resource, or to `place`. */
export interface ResourceProblem extends RefusalIfNew {
  readonly code: string;
  readonly severity: "error" | "warning";
  readonly key: string;
  readonly message: string;
  readonly hint: string;
  /** Set if the problem is in one of the role's files, and not in its manifest. */
  readonly place?: { readonly file: string; readonly line: number; readonly column: number };
  /** The path on the node of a file that the role lacks. The hint then depends on where the repository has it. */
  readonly missingPath?: string;
}

/** A restart or reload of a service that is caused by a change to another resource. */
export interface RestartTrigger {
  readonly unit: { readonly name: string; readonly user: string | null };
  readonly how: "restart" | "reload";
}

/** A shell script that a resource runs on a node. `as` is the account that runs it. */
export interface ReviewableScript {
  readonly step: "apply" | "verify" | "rollback" | "health" | "validate";
  readonly text: string;
  readonly as: string;
}

export interface FormerPart {
  readonly path: string;
  /** Whether it was changed on the node, in which case it stays. */
  readonly isEdited: boolean;
}

/** One step of a resource's change, with its own result and its own rollback. */
export interface Action {
  /** The action's name, unique within its resource. It is shown if the resource has several actions. */
  readonly name: string;
  /** A label for progress output that groups several actions into one phase. */
  readonly phase?: string;
  /** The operations to run. Each first checks whether it is already done, so that a later run can resume. */
  readonly operations: readonly NodeOperation[];
  /** The timeout for each program in milliseconds, or null to use the node's `step_timeout`. */
  readonly timeoutMs: number | null;
  /** How long the action may wait for health checks, beyond its timeout and that of the visit. */
  readonly waitMs?: number;
  /** Idempotent operations that undo the action, or null to derive the rollback from the node's previous state. */
  readonly undo: readonly NodeOperation[] | null;
  /** Set if it needs no earlier step and interrupts nothing, so that it also runs before the node is drained or changed. */
  readonly isPreparation?: true;
  /** Whether the result of this preparation still holds after the role's files have been written. */
  readonly outlastsFiles?: true;
}

/** The definition of a resource type: its schema, node queries, comparison and actions. All functions are pure. */
export interface ResourceType<R extends ResourceSpec = ResourceSpec> {
  readonly type: R["type"];
  /** If true, an error on such a resource keeps its whole unit from starting on that node. */
  readonly guards?: true;
  /** Set if a rollback keeps a new resource of this type once a service has stored data in it. */
  readonly mayHoldData?: true;
  /**
   * If true, applying the resource may create or overwrite anything, so later resources are compared again afterwards.
   */
  readonly hasSideEffects?: true;
  /**
   * If true, the resource is applied once rather than enforced, so a difference does not mean that someone changed the
   * node.
   */
  readonly appliesOnce?: true;
  /** If true, a plan cannot list what the resource does, so it may interrupt any service of the node. */
  readonly hasUnknownEffects?: true;
  /** The properties that `keep` can take over from a node. Each is a reason code, a key and an observed field. */
  readonly keeps?: readonly KeptProperty[];
  /**
   * The keys that digests contain even while they have their default, because release 0.1.0 hashed them that way.
   * This is a stored format: never add to it, and never change one of these defaults.
   */
  readonly alwaysHashed?: readonly string[];
  /** The kind of object that this type creates and that other resources can depend on. */
  readonly provides?: "file" | "directory" | "package" | "account" | "group";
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
  /**
   * Returns whether removing the resource keeps the files that other resources need, in which case they do not block
   * the removal.
   */
  sparesNeeded?(spec: R): boolean;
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
  /** Returns whether the resource fills its directory with files that the repository does not list. */
  fillsPath?(spec: R): boolean;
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
  /** Returns the file below /proc/sys that the resource writes, which a rehearsal must keep from its host. */
  kernelPath?(spec: R): string;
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
  /**
   * Returns the restart or reload that a change to `other` causes for this resource's service, or null. `other` may belong
   * to any role, and `siblings` are the resources of this role.
   */
  trigger?(
    resource: DeclaredResource<R>,
    other: DeclaredResource,
    facts: NodeFacts,
    siblings: readonly DeclaredResource[],
  ): RestartTrigger | null;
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

/** A property that the repository can take over from a node. Content is observed as `sha256`. */
export type KeptProperty = "content" | "mode" | "owner" | "group" | "version";

/** The hooks of a resource type whose resources can hold data. */
export interface DataCapability<Resource> {
  /** Returns the name that its data has, or would have. */
  nameOf(resource: Resource): string;
  /** Returns null if the resource is absent, or is no data. */
  setOf(resource: Resource): DataSet | null;
  /** Adds what the data's declaration takes from the other resources of its role. */
  withSiblings?<Same extends Resource>(resource: Same, siblings: readonly DeclaredResource[]): Same;
  /** Returns null if the node cannot tell now. */
  fillingOf(source: string, facts: NodeFacts, resource: Resource): Filling | null;
  /** Returns whether it runs with volumes that only its images declare, or null if the node does not show that. */
  hasImageVolumes?(resource: Resource, facts: NodeFacts): boolean | null;
  /** Returns whether rollcall has deployed the resource on this machine. */
  isDeployed(resource: Resource, facts: NodeFacts): boolean;
  /** Names the code that may have converted its data since an earlier version, and that no record lists. `changed` is of its role. */
  listUnrecordedCode(
    resource: Resource,
    earlier: Resource,
    changed: readonly DeclaredResource[],
    siblings: readonly DeclaredResource[],
  ): readonly string[];
  /** Returns the images that may convert its data, although records do not count them as code. */
  listUnrecordedImages?(resource: Resource): Code["parts"];
  /** Returns the queries that `describeLeftData` needs. */
  leftDataQueries(resource: Resource): readonly ProbeQuery[];
  /** Describes the undeclared data beside which its first start would be empty, as after a rename, or returns null. */
  describeLeftData(resource: Resource, facts: NodeFacts, isDeclared: (name: string) => boolean): string | null;
  /** Describes such data for the result of a first start, if nothing shows that it is its own. */
  describePossibleRename?(resource: Resource, facts: NodeFacts, isDeclared: (name: string) => boolean): string | null;
}
