import { isActive, type NodeWork } from "../../../engine/node/node-work.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { inParallel } from "../../../kit/in-parallel.ts";
import { abbreviateList } from "../../../kit/text.ts";
import { formatCommand } from "../../../model/next-step.ts";
import { NO_QUERIES } from "../../../model/node/node-query.ts";
import type { Refusal } from "../../../output/result.ts";
import { isMarkedDown } from "../../../plan/status/down-verdict.ts";
import type { DeclaredResource } from "../../../resources/contract.ts";
import { declaredPath, isCreatedOnly, ownsFile } from "../../../resources/paths/declared-path.ts";
import { asUser } from "../../../resources/user/user-spec.ts";
import { LEASE_MS } from "../../../workspace/under-lock.ts";
import type { RecordedFleet } from "../../board/read-board.ts";
import { containsKey } from "../../roster/access/rotate-key.ts";
import { editAuthorizedKeys, readKeyFiles } from "../../roster/access/rotate-node-key.ts";
import type { BootstrapPorts, BootstrapStep, CiKey } from "./bootstrap-ports.ts";
import { findKeyRemover } from "./key-remover.ts";
import { refuseBootstrap } from "./preconditions.ts";

export interface MissedNode {
  readonly node: string;
  readonly message: string;
}

/** A resource that decides the keys of the account that rollcall logs in as. */
interface KeyDeclaration {
  readonly resource: DeclaredResource;
  readonly isEnforced: boolean;
}

type NodeAccess = { readonly work: NodeWork } & (
  | { readonly state: "accepts" }
  | { readonly state: "lacks"; readonly declaration: KeyDeclaration | undefined }
  | { readonly state: "missed"; readonly message: string }
);

export function authorizedKeyLine(key: CiKey): string {
  return `${key.public} rollcall-ci`;
}

/** Which nodes accept CI's SSH key, and the steps that make the others accept it. */
export class FleetAccess {
  readonly #ports: BootstrapPorts;
  readonly #fleet: RecordedFleet;
  readonly #key: CiKey;
  readonly #nodes = new Map<string, NodeAccess>();

  private constructor(ports: BootstrapPorts, fleet: RecordedFleet, key: CiKey) {
    this.#ports = ports;
    this.#fleet = fleet;
    this.#key = key;
  }

  /** Asks the nodes, and changes none. */
  static async read(
    ports: BootstrapPorts,
    fleet: RecordedFleet,
    works: readonly NodeWork[],
    key: CiKey,
  ): Promise<FleetAccess> {
    const access = new FleetAccess(ports, fleet, key);
    for (const work of works.filter((work) => isActive(work) && work.node.os !== "windows")) {
      const isDown = isMarkedDown(work.node, fleet.observedState, ports.clock.now());
      access.#set(isDown ? missed(work, "it is marked down") : { work, state: "lacks", declaration: undefined });
    }

    const candidates = access.#worksIn("lacks");
    const tried = key.isSaved ? await access.#logIn(candidates) : [];
    for (const node of tried.filter(({ state }) => state === "accepts")) access.#set(node);

    await ports.connect(null, async (open) => {
      const run = open(access.#parallel);
      for (const node of await inParallel(access.#worksIn("lacks"), run.parallel, (work) => inspect(work, run, key)))
        access.#set(node);
    });
    return access;
  }

  get answering(): ReadonlySet<string> {
    return new Set([...this.#worksIn("accepts"), ...this.#worksIn("lacks")].map(({ node }) => node.name));
  }

  get hasNodes(): boolean {
    return this.#nodes.size > 0;
  }

  /** Whether some node accepts the key, or the fleet has no node yet. */
  get isTrusted(): boolean {
    return !this.hasNodes || this.#worksIn("accepts").length > 0;
  }

  get missed(): readonly MissedNode[] {
    return [...this.#nodes].flatMap(([node, access]) =>
      access.state === "missed" ? { node, message: access.message } : [],
    );
  }

  /** It refuses if no node can be reached, because a key that opens nothing must not become the secret. */
  steps(): readonly BootstrapStep[] {
    if (this.hasNodes && this.answering.size === 0) refuseBootstrap(this.#noAccess("can be reached"));

    const lacking = [...this.#nodes.values()].filter((node) => node.state === "lacks");
    const declared = lacking.filter(({ declaration }) => declaration?.isEnforced);
    const works = lacking.filter((node) => !declared.includes(node)).map(({ work }) => work);
    const observed = describeDeclarations(lacking.filter(({ declaration }) => declaration?.isEnforced === false));
    const authorize: BootstrapStep = {
      what: `authorize the SSH key on ${abbreviateList(works.map(({ node }) => node.name))}, and log in with it`,
      run: () => this.#authorize(works),
      warning:
        observed === "" ? undefined : `the audit reports CI's key as a difference until you add it to ${observed}`,
    };
    return [
      ...(declared.length > 0 ? [this.#declarationStep(declared)] : []),
      ...(works.length > 0 ? [authorize] : []),
    ];
  }

  /** The next run would remove a key that the role does not list. */
  #declarationStep(nodes: readonly NodeAccess[]): BootstrapStep {
    const places = describeDeclarations(nodes);
    return {
      what: `stop until you have added the SSH key to ${places}`,
      run: async () => ({
        code: "keys-declared",
        message: `the keys of the login account are declared in ${places}`,
        hint: `add this line there, then commit, push and ${formatCommand("reconcile")}:\n${authorizedKeyLine(this.#key)}`,
      }),
    };
  }

  async #authorize(works: readonly NodeWork[]): Promise<Refusal | null> {
    const line = authorizedKeyLine(this.#key);
    const refusal = await this.#editKeys(works, (lines) => (lines.includes(line) ? lines : [...lines, line]));
    if (refusal !== null) return refusal;

    const objecting = await this.#findObjections(works);
    if (objecting.length > 0) {
      // A repetition asks only the nodes that do not accept the key.
      const nodes = objecting.map(({ work }) => work);
      const notTakenBack = await this.#editKeys(nodes, (lines) => lines.filter((other) => other !== line));
      return notTakenBack ?? this.#removalRefusal(objecting);
    }

    // Logins are tried only now, because a node behind a jump host needs the key on both.
    for (const node of await this.#logIn(this.#worksIn("lacks"))) this.#set(node);
    return this.isTrusted ? null : this.#noAccess("accepts CI's key");
  }

  #findObjections(works: readonly NodeWork[]): Promise<readonly NodeAccess[]> {
    return this.#ports.connect(null, async (open) => {
      const run = open(this.#parallel);
      const nodes = await inParallel(works, run.parallel, async (work): Promise<readonly NodeAccess[]> => {
        const resource = await findKeyRemover(work, run);
        return resource === undefined ? [] : [{ work, state: "lacks", declaration: { resource, isEnforced: true } }];
      });
      return nodes.flat();
    });
  }

  #removalRefusal(nodes: readonly NodeAccess[]): Refusal {
    const repair = `if it does not decide the keys of the login account, repair its drift with ${formatCommand("apply")}`;
    return {
      code: "keys-declared",
      message: `${describeDeclarations(nodes)} would run again, and may remove CI's key`,
      hint: `${repair}; otherwise declare this line in that role, then commit, push and ${formatCommand("reconcile")}:\n${authorizedKeyLine(this.#key)}`,
    };
  }

  #editKeys(
    works: readonly NodeWork[],
    edit: (lines: readonly string[]) => readonly string[],
  ): Promise<Refusal | null> {
    const { connect, store, holder } = this.#ports;
    return connect(null, async (open) => {
      const run = open(this.#parallel);
      const request = { holder, runId: run.runId, takeOver: null, leaseMs: LEASE_MS };
      const locked = await store(this.#fleet.state.fleet.observedBranch).lock(request);
      if (locked.kind === "refused") return locked;

      const { lock } = locked;
      await inParallel(works, run.parallel, async (work) => {
        const problem = await editAuthorizedKeys(work, { ...run, lock }, (lines, file, login) =>
          file === login.own[0] ? edit(lines) : lines,
        );
        if (problem !== null) this.#set(missed(work, problem));
      }).finally(() => lock.release());
      return null;
    });
  }

  #logIn(works: readonly NodeWork[]): Promise<readonly NodeAccess[]> {
    return this.#ports.connect(this.#key.file, (open) => {
      const { transport, parallel } = open(this.#parallel);
      return inParallel(works, parallel, async (work): Promise<NodeAccess> => {
        const answer = await transport.observe(work.target, NO_QUERIES);
        if (answer.kind === "observed") return { work, state: "accepts" };
        return missed(work, `the key is in its file, but the login fails: ${answer.message}`);
      });
    });
  }

  #noAccess(what: string): Refusal & { readonly hint: string } {
    const reasons = this.missed.map(({ node, message }) => `${node}: ${message}`);
    return {
      code: "no-node-reached",
      message: `no node ${what} (${abbreviateList(reasons, 1)})`,
      hint: `${formatCommand("check")} must work from this machine, and the nodes must accept plain SSH keys; for certificates, set ssh_signer`,
    };
  }

  get #parallel(): number {
    return this.#fleet.state.fleet.rollout.parallel;
  }

  #worksIn(state: NodeAccess["state"]): readonly NodeWork[] {
    return [...this.#nodes.values()].filter((node) => node.state === state).map(({ work }) => work);
  }

  #set(node: NodeAccess): void {
    this.#nodes.set(node.work.node.name, node);
  }
}

function missed(work: NodeWork, message: string): NodeAccess {
  return { work, state: "missed", message };
}

/** Reads, as the operator, where a node that does not accept the key would have to list it. */
async function inspect(work: NodeWork, run: RunContext, key: CiKey): Promise<NodeAccess> {
  const files = await readKeyFiles(work, run);
  if (typeof files === "string") return missed(work, files);

  const declaration = findDeclaration(work, files.login.own[0]?.path);
  const isListed = declaration?.isEnforced === true && containsKey(declaration.resource, [key.public]);
  if (isListed) return missed(work, `role ${declaration.resource.role} lists the key, but the login fails`);
  return { work, state: "lacks", declaration };
}

function findDeclaration({ everyRole, target }: NodeWork, keyFile: string | undefined): KeyDeclaration | undefined {
  const declaresKeys = (resource: DeclaredResource): boolean => {
    const account = asUser(resource.spec);
    if (account?.name === target.user) return account.authorized_keys !== undefined;
    return declaredPath(resource) === keyFile && ownsFile(resource) && !isCreatedOnly(resource.spec);
  };
  return everyRole.flatMap(({ mode, resources }) =>
    resources.filter(declaresKeys).map((resource) => ({ resource, isEnforced: mode === "enforce" })),
  )[0];
}

function describeDeclarations(nodes: readonly NodeAccess[]): string {
  const resources = nodes.flatMap((node) => (node.state === "lacks" && node.declaration?.resource) || []);
  return [...new Set(resources.map(({ role, spec }) => `${spec.id} of role ${role}`))].join(" and ");
}
