import type { z } from "zod";
import type { FileContent } from "../model/file-content.ts";
import type { ResourceTypeName, Severity, Verb } from "../model/node/drift-item.ts";
import type { NodeFacts } from "../model/node/node-facts.ts";
import type { NodeOperation } from "../model/node/node-operation.ts";
import type { NodeQueries, SecretTextQuery, UnitName } from "../model/node/node-query.ts";
import type { EarlierSecrets } from "../model/secret/earlier-secrets.ts";
import type { Reported } from "../simulation/from-report.ts";
import type { MemoryNode } from "../simulation/memory-node.ts";
import type { TemplateScope } from "../templates/render-template.ts";
import type { ResourceDocs } from "./resource-docs.ts";

/** The record of a resource as the manifest declares it, defaults filled in (host-state §2). */
export interface ResourceSpec {
  readonly type: ResourceTypeName;
  readonly id: string;
  /** Its change may cut the way in, whatever it looks like. */
  readonly confirm?: boolean | undefined;
  readonly restarts?: readonly string[] | undefined;
  readonly reloads?: readonly string[] | undefined;
}

/** A resource as a manifest would write it. */
export interface WrittenResource {
  readonly type: ResourceTypeName;
  readonly [key: string]: string | undefined;
}

/** A record at its place in a role, with the bytes it ships. */
export interface Declared<R extends ResourceSpec = ResourceSpec> {
  readonly role: string;
  readonly spec: R;
  /** Of a type that ships bytes and a resource that is present; null otherwise. */
  readonly content: FileContent | null;
  /** Selectors of the nodes that it is for; left out: all that have the role. */
  readonly only?: readonly string[];
  /** Once bound to a run ({@link ResourceType.bind}): what its secrets are. */
  readonly secrets?: SecretValues;
  /** References of the secrets that a template has marked in its record or content. */
  readonly marked?: readonly string[];
  /** Once such a resource is bound: the same with `<secret NAME>` in place of each value, for everything that is shown or stored. */
  readonly shown?: Declared;
  /** A deferred filter could not handle the value of one of its secrets. */
  readonly hasUnfitSecret?: true;
  /** Rendered for one node alone, so it may contain that node's name or address. */
  readonly isOwn?: true;
  /** Of a health check: how long it is retried after a change, in milliseconds. */
  readonly retryMs?: number;
  /** What its kind of unit calls a difference, where it has words of its own. */
  readonly codeOf?: (finding: Finding) => string;
}

/** The secrets of one run, as far as they are to be had. */
export interface SecretValues {
  /** By reference as written, `env:API_TOKEN`; null: this run does not have it. */
  valueOf(reference: string): string | null;
  /** What a report may say of a value: keyed anew in each run (DESIGN §3.2). */
  hash(value: string): string;
  /** The operator allows this secret to return to an earlier value. */
  mayRestore?(reference: string): boolean;
  /** Adds a filtered form of a secret to what is redacted. */
  maskAlso?(form: string): void;
  /** Absent where nodes are simulated. */
  readonly earlier?: EarlierSecrets;
}

/** What a resource may take in from the run and the node before it is compared. */
export interface Binding {
  readonly secrets: SecretValues;
  /** What templates may name. */
  readonly scope: TemplateScope;
}

/** The observed-state record of host-state §3; null when the resource is absent on the node. */
export type Observed = Readonly<Record<string, unknown>>;

/** What differs, and the one verb that must come first; everything else that has to be done rides in `params`. */
export interface Finding {
  readonly verb: Verb;
  readonly severity: Severity;
  /** Stable codes, most important first; also shown as `params.reasons`. */
  readonly reasons: readonly string[];
  readonly params: Readonly<Record<string, unknown>>;
}

export interface VisitKind {
  /** What was there before is to be put back; of a type without {@link ResourceType.forVisit} git says what that is. */
  readonly undoes: boolean;
  /** It is a canary that is watched twice as long. */
  readonly isCanary: boolean;
  /** An operator has agreed that a rollback replaces files that were edited after the upgrade. */
  readonly overwritesEdits?: boolean;
}

/** What a comparison may know beside the resource itself. */
export interface CompareContext {
  /** Claims (see {@link ResourceType.claims}) of resources that stand earlier on this node and are to change. */
  readonly changing: ReadonlySet<string>;
  /** Ids of resources of the same role that are to change. */
  readonly changingIds: ReadonlySet<string>;
  /** Some resource before this one is to change, so that what is missing now may be there then. */
  readonly earlierDrift: boolean;
  /** Some role of the node has a resource that puts something at this path. */
  readonly isDeclared: (path: string) => boolean;
  /** The resources of all roles of the node. */
  readonly everyResource?: readonly Declared[];
  /** Every path that one of them names or writes. */
  readonly declaredPaths?: () => readonly string[];
  /** The node has this version of the role already, so a rule of a newer rollcall may only warn. Absent: not known. */
  readonly isApplied?: boolean | undefined;
  /** What those that are declared present need. */
  readonly needs?: () => readonly Need[];
  /** Resources of the same role, in order. */
  readonly siblings: readonly Declared[];
}

/** Something on a node that a resource declares or depends on, so that no removal may take it. */
export interface Need {
  readonly kind: "path" | "account" | "group";
  readonly name: string;
  readonly by: Declared;
}

/** What a change does to what serves on the node: it is away for a moment, or until something else brings it back. */
export type Interruption = "restart" | "reload" | "stop";

/** A complaint about one record that its schema cannot express; `key` is relative to the record. */
export interface Problem {
  readonly code: string;
  readonly severity: "error" | "warning";
  readonly key: string;
  readonly message: string;
  readonly hint: string;
}

/** What a resource needs from the units that depend on it (DESIGN §3.2: restart_on, reload_on, implied files). */
export interface Trigger {
  readonly unit: { readonly name: string; readonly user: string | null };
  readonly how: "restart" | "reload";
}

/** A text for a shell of the node; `as`: the login that runs it. */
export interface RunText {
  readonly step: "apply" | "verify" | "rollback" | "health" | "validate";
  readonly text: string;
  readonly as: string;
}

/** One part of what a change does, with its own end and its own way back (DESIGN §1). */
export interface Action {
  /** Unique within its resource; shown where that has several. */
  readonly name: string;
  /** For who watches, where several actions are one phase of the change. */
  readonly phase?: string;
  /** They look first whether they are done, so that a later run goes on where one stopped. */
  readonly operations: readonly NodeOperation[];
  /** How long one of its programs may run, milliseconds; null: as long as the node's `step_timeout` says. */
  readonly timeoutMs: number | null;
  /** What takes it back; like its effects they may run twice. null: what was found on the node before says so. */
  readonly undo: readonly NodeOperation[] | null;
}

/**
 * One resource type: its schema, its query, its comparison and its verbs (host-state §2–§5). All functions are pure and
 * take all they need.
 */
export interface ResourceType<R extends ResourceSpec = ResourceSpec> {
  readonly type: R["type"];
  /** While one has an error, nothing of its unit is begun on that node: what is there may be somebody else's. */
  readonly guards?: true;
  /** Applying it may create or overwrite anything, so later resources are compared again afterwards. */
  readonly hasSideEffects?: true;
  /** It is applied once instead of being kept, so a difference does not mean that someone changed the node. */
  readonly appliesOnce?: true;
  /** What its check prints goes into reports, so it is withheld where it may contain a secret. */
  readonly reportsOutput?: true;
  /** It needs neither systemd nor GNU tools. */
  readonly runsOnMacos?: true;
  /**
   * The keys that digests contain even while they have their default, because release 0.1.0 hashed them that way.
   * This is a stored format: never add to it, and never change one of these defaults.
   */
  readonly alwaysHashed?: readonly string[];
  /** The id of one instance of a loop, if default ids would collide. `entryId` is the id that the loop itself states. */
  loopId?(fields: Readonly<Record<string, unknown>>, entryId: string): string | null;
  /** What it puts on a node that other resources build on. */
  readonly provides?: "file" | "directory" | "package" | "account" | "group";
  /** What the plan shows beside the verb, such as a link's target. Empty: nothing. */
  describe?(spec: R, finding: Finding): string;
  /**
   * Prepares the simulated node of a plan with what the record takes for granted. `isLeaving`: it is newly declared
   * absent, so it must be created here, or the plan would not show its removal.
   */
  seed?(node: MemoryNode, spec: R, isLeaving: boolean): void;
  /** Makes a simulated node as an audit saw it. Without this, the plan repeats the audit's item. */
  replay?(node: MemoryNode, declared: Reported, observed: Reported | null): void;
  /** One line for the docs. */
  readonly summary: string;
  /** What is asked of the node, for the docs. */
  readonly query: string;
  /** The rest of its page. */
  readonly docs: ResourceDocs;
  /** Strict object over failsafe strings; fills defaults, the id included. */
  readonly schema: z.ZodType<R>;
  /** Rules over one record and its role. */
  problems(resource: Declared<R>, siblings: readonly Declared[]): readonly Problem[];
  /** Fills in what only a run knows, before anything is compared. */
  bind?(resource: Declared<R>, binding: Binding): Declared<R>;
  /** References to secrets in the record, as written. */
  secretRefs?(spec: R): readonly string[];
  /** Of a bound resource whose file is read as text: how to read it without its secrets. null: it has none. */
  secretText?(resource: Declared<R>): SecretTextQuery | null;
  /** Who may do what by it, one line each: a change of it is shown in full, among what is trusted. */
  grants?(spec: R): readonly string[];
  /** Whether applying this record takes away a grant that it does not list. */
  revokes?(spec: R, grant: string): boolean;
  /** Whether someone can log in through it. Such a resource is reported after it is no longer declared, until it is gone. */
  admitsLogin?(spec: R, facts: NodeFacts): boolean;
  /** Path of the file that it writes, whose content people are shown as git has it: a secret by its reference. */
  shownPath?(spec: R): string;
  /** Every text of it that a shell of the node may run, for who reviews it. */
  runs?(spec: R): readonly RunText[];
  /** What the record owns on a node, `path:/etc/x`, `unit:caddy.service`, `package:caddy`: two roles must not differ there. */
  claims(spec: R): readonly string[];
  /** What it depends on besides its claims and its `path`, `owner` and `group`. */
  needs?(spec: R, facts: NodeFacts): Partial<Record<"paths" | "accounts" | "groups", readonly (string | undefined)[]>>;
  /** Its removal leaves what other resources need in its directory, so it is not refused because of them. */
  sparesNeeded?(spec: R): boolean;
  /** Whether two roles of a node may declare these different records with the same claim. */
  agrees?(one: R, other: R): boolean;
  /** The resources that it stands for; null if it stands for itself. `list` names the files of a shipped directory. */
  expand?(spec: R, list: (source: string) => readonly string[]): readonly WrittenResource[] | null;
  /** It fills the directory at its path with files that the repository does not list. */
  fillsPath?(spec: R): boolean;
  /** It changes part of a file that it does not own. */
  readonly editsPath?: true;
  /** The lines that it keeps in that file, and a test for other lines that it would replace or delete. */
  editedLines?(resource: Declared<R>): {
    readonly wanted: readonly string[];
    readonly displaces: ((line: string) => boolean) | null;
  };
  /** Its operations depend on what is found, so the node is read again after an earlier package or command. */
  readsEarlier?(spec: R): boolean;
  /** A new connection must confirm its change. */
  mayLockOut?(spec: R): boolean;
  /** What will be at `shownPath`, if that is not the content that it ships. */
  shownContent?(resource: Declared<R>, facts: NodeFacts): FileContent | null;
  /** Shell of the repository that every check runs, by key. */
  auditChecks?(spec: R): Readonly<Record<string, string>>;
  queries(spec: R, secrets?: SecretValues): NodeQueries;
  /** The observed-state record, reduced from the answers (host-state §3). */
  observe(resource: Declared<R>, facts: NodeFacts): Observed | null;
  /** Null: the node is as declared. */
  compare(resource: Declared<R>, facts: NodeFacts, context: CompareContext): Finding | null;
  /**
   * Something of it is on the node, as declared or not: then acting on it does not make it rollcall's, and it is never taken
   * away (DESIGN §3.2).
   */
  stands(resource: Declared<R>, facts: NodeFacts): boolean;
  /**
   * What taking a declared resource away means, should it leave desired state (DESIGN §3.2): the rest of a record of this
   * type, as a manifest would write it. `stays`: it cannot be taken away. null: it was not there to begin with.
   */
  removal(spec: R): Readonly<Record<string, string>> | "stays" | null;
  /** What `verb(params)` does, in order. Never called for `noop`. One that fails ends those after it. */
  actions(resource: Declared<R>, finding: Finding, facts: NodeFacts): readonly Action[];
  /** What must run on a node before it is asked for this; of a type without it nothing must. */
  presupposes?(spec: R): { readonly units: readonly UnitName[]; readonly files: readonly string[] };
  /** The unit of systemd that it keeps; a type without it keeps none. */
  unit?(spec: R): UnitName;
  /** Of a type without it nothing that it changes interrupts anybody. */
  interrupts?(change: Pick<Finding, "verb" | "reasons" | "params">): Interruption | null;
  /** Of changed files, by what they are on the node, its configuration that it goes on without. */
  unread?(spec: R, changed: Iterable<string>): readonly string[];
  /** The resource as one visit means it; of a type without it all visits mean the same. */
  forVisit?(spec: R, visit: VisitKind): R;
  /** What the node answered when it was as declared, for the marker; of a type without it, that it was read back. */
  evidence?(resource: Declared<R>, facts: NodeFacts): string;
  /**
   * Does a change of `other` make this resource's unit due for a restart or reload? `other` may be of another role;
   * `siblings` are the resources of this one's role.
   */
  trigger?(resource: Declared<R>, other: Declared, facts: NodeFacts, siblings: readonly Declared[]): Trigger | null;
}
