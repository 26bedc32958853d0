import { abbreviateList } from "../../kit/text.ts";
import { wasSavedEmpty } from "../../model/data/data-status.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { DataCapability } from "../capabilities/data.ts";
import type { PlacedResource } from "../contract.ts";
import {
  type DataSet,
  type DeclaredStorage,
  type ExpectedData,
  hasRepository,
  lastingStorageOf,
  savedStorageOf,
  selectTelling,
  storageOf,
  unsavedStorageOf,
} from "./data-set.ts";
import { dataStatusOf, hasRecordOf } from "./node-records.ts";

/** Why data must not start on a machine for the first time. */
export interface Objection {
  readonly cause: string;
  /** Whether all of its storage has files. */
  readonly hasFiles: boolean;
  /** Set if the only reason is that the repository gives no list. */
  readonly isUnknown?: true;
}

/** Returns whether data may start although the repository gives no list, provided that its pulled images have no volume. */
export function startsUnasked(name: string, { repository }: NodeFacts): boolean {
  return repository !== undefined && "problem" in repository && repository.withoutStorage?.has(name) === true;
}

function describeExpectation({ from, formerly }: ExpectedData, risk: string): string {
  if (formerly !== undefined) {
    const names = formerly.map(({ data, node }) => `${data} on ${node}`).join(" or ");
    return `it looks like ${names} under another name, and ${risk}`;
  }

  const holder = from === null ? "this node had it" : `${from.node} ${from.hasLeft ? "had" : "has"} it`;
  const move = from?.hasLeft === false ? `; for a move, take the role off ${from.node}` : "";
  return `${holder}, and ${risk}${move}`;
}

/** The data of one resource, and what its node has. */
export class FirstStart<Resource extends PlacedResource> {
  readonly #resource: Resource;
  readonly #set: DataSet;
  readonly #capability: DataCapability<Resource>;
  readonly #facts: NodeFacts;

  constructor(resource: Resource, set: DataSet, capability: DataCapability<Resource>, facts: NodeFacts) {
    this.#resource = resource;
    this.#set = set;
    this.#capability = capability;
    this.#facts = facts;
  }

  /** Whether it has not started on this machine, and no operator has decided with what it starts. */
  get isUndecided(): boolean {
    const { accepted, request } = dataStatusOf(this.#set.name, this.#facts);
    return accepted === undefined && request === undefined && !this.#capability.isDeployed(this.#resource, this.#facts);
  }

  /** The ledger can only add reasons. It comes first, because it knows from where the data moves. */
  findObjection(): Objection | null {
    if (!this.isUndecided || this.#isKnownHere) return null;
    return this.#askLedger() ?? this.#askRepository();
  }

  /** Returns the storage without any file, except those that roles declare. */
  selectEmpty(storage: readonly DeclaredStorage[]): readonly DeclaredStorage[] {
    return storage.filter(({ source }) => source === null || this.#fillingOf(source) !== "filled");
  }

  #askLedger(): Objection | null {
    const expected = this.#resource.expectedData;
    if (expected === undefined) return null;

    // A directory that has only now been marked as data may always have been empty.
    const covered = storageOf(this.#set, "covered");
    const required =
      covered.length > 0 ? covered : [...storageOf(this.#set, "presumed"), ...unsavedStorageOf(this.#set)];
    const exists = selectTelling(required).some(
      ({ source }) => source !== null && this.#fillingOf(source) !== "missing",
    );
    if (this.#isSameMachine && (required.length === 0 || exists)) return null;

    // Nothing fills storage that holds only settings, so that counts only if there is no other.
    const lasting = lastingStorageOf(this.#set);
    const certain = lasting.filter(({ use }) => use !== "possible");
    const declared = this.#describeRisk(certain.length > 0 ? certain : lasting);

    // Any package may have put a file there, so files end the wait only where no restore could bring others.
    const isOtherMachine = expected.from !== null || (expected.machineId !== null && !this.#isSameMachine);
    const backup = this.#resource.data?.backup;
    // Both nodes of a move can still be given a backup.
    const mayHaveRepository = backup === undefined ? expected.from !== null : hasRepository(backup);
    const isRestorable = mayHaveRepository && (this.#saved.length > 0 || expected.hasImageVolumes);
    if (declared.hasFiles && !(isOtherMachine && isRestorable)) return null;

    const { risk, hasFiles } = declared.hasFiles && covered.length === 0 ? this.#describeRisk(this.#saved) : declared;
    return { cause: describeExpectation(expected, risk), hasFiles };
  }

  #askRepository(): Objection | null {
    const answer = this.#facts.repository;
    if (answer === undefined || !hasRepository(this.#resource.data?.backup)) return null;

    const { risk, hasFiles } = this.#describeRisk(this.#saved);
    if ("backedUp" in answer)
      return answer.backedUp.has(this.#set.name) ? { cause: `it has a backup, and ${risk}`, hasFiles } : null;
    if (hasFiles || startsUnasked(this.#set.name, this.#facts)) return null;
    return {
      cause: `it may have a backup, but the repository gives no list: ${answer.problem}`,
      hasFiles,
      isUnknown: true,
    };
  }

  #describeRisk(storage: readonly DeclaredStorage[]): { readonly risk: string; readonly hasFiles: boolean } {
    if (storage.length === 0) return { risk: "its volumes would start empty", hasFiles: false };

    const keys = this.selectEmpty(storage).map(({ key }) => key);
    return keys.length === 0
      ? { risk: "no restore has brought the files that are there", hasFiles: true }
      : { risk: `${abbreviateList(keys)} would start empty`, hasFiles: false };
  }

  /** A stack may return to the files that it has left here. The ID alone proves nothing, because a reinstalled VM can keep it. */
  get #isKnownHere(): boolean {
    const telling = selectTelling(this.#saved);
    const hasFiles = this.selectEmpty(telling).length < telling.length;
    const lacksNothing = hasFiles || wasSavedEmpty(dataStatusOf(this.#set.name, this.#facts));
    return this.#isSameMachine && hasRecordOf(this.#set.name, this.#facts) && lacksNothing;
  }

  get #isSameMachine(): boolean {
    const machineId = this.#resource.expectedData?.machineId ?? null;
    return machineId !== null && machineId === this.#facts.identity.machineId;
  }

  /** A disk of media outlives its machine, so its files say nothing about an image's volume. */
  get #saved(): readonly DeclaredStorage[] {
    const saved = savedStorageOf(this.#set);
    const mayHaveImageVolumes = this.#resource.expectedData?.hasImageVolumes !== false;
    const empty = this.selectEmpty(saved);
    return saved.filter((storage) => storage.use !== "presumed" || !mayHaveImageVolumes || empty.includes(storage));
  }

  #fillingOf(source: string): ReturnType<DataCapability<Resource>["fillingOf"]> {
    return this.#capability.fillingOf(source, this.#facts, this.#resource);
  }
}
