import type { WorkflowFile } from "../../../model/github/workflow-file.ts";
import type { CommandResult, Refusal } from "../../../output/result.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { Forge } from "../../../ports/forge.ts";
import type { ObservedStore } from "../../../ports/observed-store.ts";
import type { SecretCipher } from "../../../ports/secret-cipher.ts";
import type { Ports, RunFactory } from "../../../workspace/ports.ts";

export interface BootstrapPorts extends Pick<Ports, "repository" | "clock" | "signatures"> {
  readonly forge: Forge;
  readonly clone: Clone;
  readonly cipher: SecretCipher;
  readonly openKeys: (repository: string) => Promise<KeyDirectory>;
  /** Connects to nodes with only the key in this file, or as the operator if it is null. */
  readonly connect: <Value>(keyFile: string | null, work: (open: RunFactory) => Promise<Value>) => Promise<Value>;
  /** Reads the working tree's workflows, and the launcher of `release`. */
  readonly workflows: () => Promise<readonly WorkflowFile[]>;
  readonly generateWorkflows: (branch: string) => Promise<GeneratedWorkflows | CommandResult>;
  /** Opens observed state by the rules of signing that origin has now. Its first use moves local state to origin. */
  readonly store: (branch: string) => ObservedStore;
  readonly reconcile: () => Promise<CommandResult>;
  /** How the fleet lock names this process. */
  readonly holder: string;
  /** Tells the operator which step begins. */
  readonly announce: (what: string) => void;
  readonly wait: (ms: number) => Promise<void>;
}

/** One change that `github bootstrap` lists, and makes with `--apply`. */
export interface BootstrapStep {
  readonly what: string;
  /** Returns why the command cannot continue, or null. */
  readonly run: () => Promise<Refusal | null>;
  readonly warning?: string | undefined;
}

export interface GeneratedWorkflows {
  readonly files: readonly WorkflowFile[];
  /** Pushes the action that they use, unless it is published. */
  readonly pushAction: () => Promise<unknown>;
}

export type KeyKind = "ssh" | "age" | "signing" | "deploy";

export interface CiKey {
  readonly kind: KeyKind;
  readonly file: string;
  readonly private: string;
  /** An age recipient, or an SSH key's type and base64 field. */
  readonly public: string;
  /** False for a new key, which exists only in this process until it is saved. */
  readonly isSaved: boolean;
}

/** The directory on the operator's machine with the keys that were made for one repository. */
export interface KeyDirectory {
  /** Returns the saved key, or else a new one. */
  read(kind: KeyKind): Promise<CiKey>;
  save(key: CiKey): Promise<void>;
  remove(key: CiKey): Promise<void>;
  /** Notes that this machine gives the key to GitHub, which never shows a secret again. */
  noteStoring(key: CiKey): Promise<void>;
  hasStored(key: CiKey): Promise<boolean>;
  /** Lists the files with private keys that are there now. */
  list(): Promise<readonly string[]>;
}

export interface CloneStatus {
  /** Null if HEAD is detached. */
  readonly branch: string | null;
  readonly head: string;
  /** The files of the whole repository that differ from HEAD, including untracked ones. */
  readonly changed: readonly string[];
}

/** The operator's clone. Only `commit` and `push` change anything. */
export interface Clone {
  /** Returns null before the first commit. */
  status(): Promise<CloneStatus | null>;
  isAncestor(commit: string, of: string): Promise<boolean>;
  /** Returns the observed state that origin lacks, or null if there is none. It throws if origin has another one. */
  readLocalState(branch: string): Promise<Awaited<ReturnType<ObservedStore["read"]>> | null>;
  /** Creates the commit apart from the working tree and then moves to it, so that no interruption leaves half of it. */
  commit(
    parent: string,
    writes: readonly FileWrite[],
    workflows: readonly WorkflowFile[],
    message: string,
  ): Promise<void>;
  /** Changes the message of the newest commit, if its subject is `from`. */
  reword(from: string, to: string): Promise<void>;
  /** Pushes the checked-out branch as `name`, and tracks it if that is its own name. Returns null if that has succeeded. */
  push(name: string): Promise<Refusal | null>;
}
