import type { DesiredState, Node } from "../../desired/desired-state.ts";
import type { Advice } from "../../model/next-step.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { itemName } from "../../model/node/resource-name.ts";
import { managedSecret, secretFile, withoutRevision } from "../../model/secret/managed-secret.ts";
import { readRekeyedSecrets, rekeyedReference } from "../../model/secret/rekeyed-secrets.ts";
import { exceptionStep, type Freeze, isExceptedFromFreeze } from "../../observed/freeze.ts";
import type { RecordedItem } from "../../observed/recorded-items.ts";
import { recordedItems, unitOfItem } from "../../observed/recorded-items.ts";
import { resourceType } from "../../resources/index.ts";
import { heldSecretRefsOf } from "../../resources/marked-secrets.ts";
import { asUser } from "../../resources/user/user-spec.ts";
import type { Assignment } from "../../units/contract.ts";
import { assignmentsOf } from "../../units/index.ts";
import { hasSecret } from "../deployed/revoked-resources.ts";
import type { DriftEntry } from "../drift/drift.ts";
import type { UnitPlan } from "../fleet/fleet-plan.ts";
import { unitAdvice } from "../fleet/unit-advice.ts";
import { revokesAccess } from "../isolation/revokes-access.ts";
import { findWithdrawnGrants } from "../trust/withdrawn-grants.ts";
import type { NodeFinding } from "./excluded-findings.ts";

/** Access that main has revoked and a node still grants. Unlike other changes that wait, it fails the audit. */
export interface RevokedAccess {
  readonly node: string;
  readonly unit: string;
  readonly detail: string;
}

interface CheckedNode {
  readonly work: { readonly everyRole: readonly { readonly name: string }[] };
  readonly entries: readonly DriftEntry[];
  readonly facts: NodeFacts;
}

/** A file on a node with a key or sudo rule that main has withdrawn. */
export interface OutdatedGrant {
  readonly node: string;
  readonly role: string;
  readonly resource: { readonly id: string };
}

/** The node's file is known to have the deployed content unless it is among the `differences` from that version. */
export function findOutdatedGrants(
  node: Node,
  deployed: Assignment,
  differences: readonly RecordedItem[],
  main: DesiredState,
): readonly OutdatedGrant[] {
  return findWithdrawnGrants(node, deployed, assignmentsOf(node, main))
    .filter(({ spec }) => !differences.some(({ resource }) => resource.id === spec.id))
    .map(({ role, spec }) => ({ node: node.name, role, resource: spec }));
}

/** Returns those of the `pending` changes that take access away. */
export function findRevokedAccess(
  nodes: readonly CheckedNode[],
  pending: readonly NodeFinding[],
  outdated: readonly OutdatedGrant[],
): readonly RevokedAccess[] {
  const keyOf = (node: string, { role, resource }: Omit<OutdatedGrant, "node">): string =>
    `${node} ${role} ${resource.id}`;
  const revoking = new Set([
    ...outdated.map((grant) => keyOf(grant.node, grant)),
    ...nodes.flatMap(({ entries, facts }) =>
      entries.filter((entry) => isCertainRevocation(entry, facts)).map(({ item }) => keyOf(item.host, item)),
    ),
  ]);

  return pending
    .filter(({ node, item }) => revoking.has(keyOf(node, item)))
    .map(({ node, unit, item }) => ({ node, unit, detail: `${itemName(item)} still grants revoked access` }));
}

/** Returns the rotated secrets that the hold of a rollback keeps from a node, on which the replaced value still works. */
export function findReplacedSecrets(
  deployed: readonly { readonly node: string; readonly assignment: Assignment }[],
  plans: readonly UnitPlan[],
  main: DesiredState,
): readonly RevokedAccess[] {
  const rekeyed = readRekeyedSecrets(main.secretFiles);
  return deployed.flatMap(({ node, assignment: { unit, resources } }) => {
    if (plans.find((plan) => plan.unit.id === unit)?.heldBy === undefined) return [];
    const replaced = resources
      .flatMap(heldSecretRefsOf)
      .filter((reference) => managedSecret(reference) && !hasSecret(main, rekeyedReference(reference, rekeyed)));
    const rotated = replaced.filter((reference) =>
      main.secretFiles.has(secretFile(managedSecret(reference)?.name ?? "")),
    );
    const names = new Set(rotated.map(withoutRevision));
    return [...names].map((name) => ({ node, unit, detail: `${name} still has the value from before its rotation` }));
  });
}

/** An edited file or another login shell may take nothing away, and an alarm must not be a guess. */
function isCertainRevocation(entry: DriftEntry, facts: NodeFacts): boolean {
  if (!revokesAccess(entry)) return false;

  const {
    resource: { spec },
    finding,
  } = entry;
  const { access, removal } = resourceType(spec.type);
  if (entry.release?.isWithdrawal) return true;
  if (entry.release !== undefined && access?.login === undefined) return false;

  const isOpen = access?.login?.isOpen(spec, facts);
  if (removal(spec) === null) return isOpen ?? access === undefined;
  if (access === undefined) return false;
  if (/\/(nologin|false)$/.test(asUser(spec)?.shell ?? "")) return isOpen === true;

  const reasons = finding.reasons.filter((reason) => reason !== "shell");
  return revokesAccess({ ...entry, finding: { ...finding, reasons } });
}

/** Returns the commands that bring the revocations to their nodes, and leave a freeze in force for everything else. */
export function revocationSteps(
  revoked: readonly RevokedAccess[],
  plans: readonly UnitPlan[],
  freeze: Freeze | null,
): Advice {
  const own = plans.filter(({ unit }) => revoked.some((access) => access.unit === unit.id));
  const needed = own.flatMap(({ unit, awaited = [] }) => [unit.id, ...awaited.map((unit) => unit.unit)]);
  if (freeze !== null && !needed.every((unit) => isExceptedFromFreeze(freeze, unit)))
    return [exceptionStep(freeze, needed)];
  return own.flatMap((plan) => unitAdvice(plan).steps.slice(0, plan.heldBy ? 2 : 1));
}

/** Adds the withdrawals of roles that are leaving their nodes, which a stored report omits. */
export function withLeavingWithdrawals(
  pending: readonly NodeFinding[],
  nodes: readonly CheckedNode[],
): readonly NodeFinding[] {
  const withdrawals = nodes.flatMap(({ entries, work }) =>
    entries.filter(
      ({ role, release }) => release?.isWithdrawal && !work.everyRole.some(({ name }) => name === role.name),
    ),
  );
  const leaving = withdrawals.flatMap(({ item }) =>
    recordedItems([item]).map((recorded) => ({ node: item.host, unit: unitOfItem(item), item: recorded })),
  );
  const isPending = ({ node, unit }: NodeFinding): boolean =>
    pending.some((other) => other.node === node && other.unit === unit);
  return [...pending, ...leaving.filter((finding) => !isPending(finding))];
}
