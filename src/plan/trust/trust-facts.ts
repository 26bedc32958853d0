import type { DesiredState, Fleet, Node } from "../../desired/desired-state.ts";
import { roleNamesOf } from "../../desired/roles/roles-of.ts";
import { listReaders, listRemainingReaders } from "../../desired/secret-readers.ts";
import type { TrustChange, TrustCode } from "../../model/document/trust-change.ts";
import { resourceName } from "../../model/node/resource-name.ts";
import { backupSettingsOf } from "../../resources/backup/backup-spec.ts";
import { providedName, resourceType } from "../../resources/index.ts";
import { secretRefsOf } from "../../resources/marked-secrets.ts";
import { comparedDeclarationsOf, declarationsOf } from "../../units/index.ts";

/** One thing that the fleet trusts. Facts with the same code, node and subject form one set of values. */
export interface TrustFact {
  readonly code: TrustCode;
  /** The node that the fact concerns, or null for the whole fleet. */
  readonly node: string | null;
  readonly subject: string;
  readonly value: string;
}

/** Returns the settings that determine how a node is reached and identified. */
export function connectionFacts(node: Node): readonly TrustFact[] {
  const { name, user, address, port, become, transport, jump, machineId } = node;
  const fact = (code: TrustCode, value: string | null): TrustFact[] =>
    value === null ? [] : [{ code, node: name, subject: "", value }];
  return [
    ...fact("address", port === 22 ? address : `${address} port ${port}`),
    ...fact("login", user),
    ...fact("become", become),
    ...fact("transport", transport === "ssh2" ? null : transport),
    ...fact("jump", jump),
    ...fact("machine-id", machineId),
  ];
}

/** Returns the operator statements about a node that runs accept without verification, such as claims and declines. */
export function operatorStatementFacts({
  name: node,
  declines,
  claims,
  down,
  adopt,
  inactive,
}: Node): readonly TrustFact[] {
  return [
    ...(inactive === undefined
      ? []
      : [{ code: "down" as const, node, subject: "", value: `${inactive} in its node file` }]),
    ...declines.map(({ unit, reason, by }) => ({
      code: "decline" as const,
      node,
      subject: unit,
      value: `"${reason}" (${by})`,
    })),
    ...claims.map(({ unit, digest, note, by }) => ({
      code: "claim" as const,
      node,
      subject: `${unit} at ${digest.slice(0, 12) || "every version"}`,
      value: `"${note}" (${by})`,
    })),
    ...(down === null
      ? []
      : [
          {
            code: "down" as const,
            node,
            subject: "",
            value: `"${down.reason}" (${down.by}), until ${down.recheck === "never" ? "it is marked up" : `${down.recheck} answers`}`,
          },
        ]),
    ...(adopt === null
      ? []
      : [{ code: "adopt" as const, node, subject: "", value: `"${adopt.reason}" (${adopt.by})` }]),
  ];
}

export function fleetFacts(fleet: Fleet): readonly TrustFact[] {
  const { identity, observedBranch, signatures, drift, rollout, secrets, sshSigner, withdrawn, notify } = fleet;
  const fact = (code: TrustCode, value: string | null, subject = ""): TrustFact[] =>
    value === null ? [] : [{ code, node: null, subject, value }];
  const settings: Readonly<Record<string, string>> = {
    "drift.heal": String(drift.heal),
    "secrets.env": [...secrets.env].sort().join(", ") || "none",
    "secrets.folder": secrets.folder ?? "none",
    ssh_signer: sshSigner ?? "none",
    notify: notify === null ? "none" : `${notify.url} on ${[...notify.on].sort().join(", ")}`,
    ...rolloutSettings(rollout),
  };

  return [
    ...fact("fleet-id", identity?.id ?? null),
    ...fact("fleet-home", identity?.home ?? null),
    ...fact("observed-branch", observedBranch),
    ...fact("signatures", signatures),
    // A rehearsal trusts the hosts and the image that main names, on the machine of whoever runs it.
    ...(fleet.rehearsal?.hosts ?? []).flatMap((host) => fact("setting", host, "rehearsal.hosts")),
    ...fact("setting", fleet.rehearsal?.image ?? null, "rehearsal.image"),
    ...(fleet.github?.unattended ?? []).flatMap((author) => fact("setting", author, "github.unattended")),
    ...(fleet.github?.direct_pushes ? fact("setting", fleet.github.direct_pushes, "github.direct_pushes") : []),
    ...(fleet.github?.allow_comments ?? []).flatMap((command) => fact("setting", command, "github.allow_comments")),
    ...drift.ignore.map(({ host, resource, reason, until }) => ({
      code: "ignore" as const,
      node: host,
      subject: resource,
      value: `"${reason}", until ${until}`,
    })),
    ...withdrawn.flatMap(({ parcel, reason, by }) => fact("withdrawn", `"${reason}" (${by})`, parcel)),
    ...fleet.stages.flatMap(({ name, match, soakMs, needsApproval }, index) =>
      fact(
        "setting",
        `${name}: ${match.join(" ") || "the rest"}, soak ${soakMs / 1000}s, ${needsApproval ? MANUAL_APPROVAL : "no approval"}`,
        `stages.${index}`,
      ),
    ),
    ...Object.entries(settings).flatMap(([key, value]) => fact("setting", value, key)),
  ];
}

const MANUAL_APPROVAL = "manual approval";

/** Returns whether a stage that needed a promotion no longer does. */
export function dropsApproval({ code, subject, from, to }: TrustChange): boolean {
  const isStage = code === "setting" && subject.startsWith("stages.");
  return isStage && from?.endsWith(MANUAL_APPROVAL) === true && to?.endsWith(MANUAL_APPROVAL) !== true;
}

function rolloutSettings(rollout: Fleet["rollout"]): Readonly<Record<string, string>> {
  const {
    parallel,
    failureThreshold,
    healthWaitMs,
    healthTimeoutMs,
    hasOwnTimeout,
    heartbeatStaleMs,
    onFailure,
    hours,
    ...rest
  } = rollout;

  // This fails to compile when a rollout setting is added, so that plans never omit one.
  rest satisfies Record<string, never>;
  return {
    "rollout.parallel": String(parallel),
    "rollout.health_timeout": `${healthTimeoutMs / 1000}s`,
    "rollout.failure_threshold": String(failureThreshold),
    "rollout.health_wait": `${healthWaitMs / 1000} s`,
    "rollout.heartbeat_stale": `${heartbeatStaleMs / 1000} s`,
    "rollout.on_failure": onFailure,
    "rollout.hours": hours?.text ?? "always",
  };
}

/** Returns the logins and privileges that roles grant. */
export function grantFacts(state: DesiredState, head: DesiredState = state): readonly TrustFact[] {
  return [...declarationsOf(state).values()].flatMap(({ name, resources }) =>
    resources.flatMap(({ spec }) => {
      const grants = resourceType(spec.type).access?.grants(spec) ?? [];
      const account = resourceName(spec, spec);
      const owner = grants.length === 0 || head === state ? name : findHeir(account, name, state, head);
      return grants.map((value) => ({ code: "account" as const, node: null, subject: `${account} (${owner})`, value }));
    }),
  );
}

/** Returns the role under which `head` has an account. Moving it to another role of the same nodes changes no access. */
function findHeir(account: string, role: string, base: DesiredState, head: DesiredState): string {
  const declaring = [...declarationsOf(head).values()]
    .filter(({ resources }) => resources.some(({ spec }) => resourceName(spec, spec) === account))
    .map(({ name }) => name);
  if (declaring.includes(role)) return role;

  const nodesOf = (name: string, { nodes, roles }: DesiredState): string =>
    nodes.flatMap((node) => (roleNamesOf(node, roles).includes(name) ? node.name : [])).join();
  return declaring.find((name) => head.roles.has(name) && nodesOf(name, head) === nodesOf(role, base)) ?? role;
}

/** Returns where each role sends the data of its nodes. */
export function backupFacts(state: DesiredState): readonly TrustFact[] {
  return [...declarationsOf(state).values()].flatMap(({ name, resources }) =>
    resources.flatMap(({ spec }): TrustFact | [] => {
      const backup = backupSettingsOf(spec);
      const value = backup && ("external" in backup ? `left to ${backup.external}` : backup.destination);
      return value ? { code: "backup", node: null, subject: name, value } : [];
    }),
  );
}

/**
 * Returns the grants that `head` no longer declares, and that stay in force: those of rollcall's own account, those of a role
 * that now only observes, and a primary group.
 */
export function unrevokedGrantFacts(base: DesiredState, head: DesiredState): readonly TrustFact[] {
  const specs = [...declarationsOf(head).values()].flatMap(({ resources }) => resources.map(({ spec }) => spec));
  const declared = Map.groupBy(specs, (spec) => resourceName(spec, spec));
  const logins = new Set<string | undefined>(head.nodes.map(({ user }) => user));

  return [...declarationsOf(base).values()].flatMap(({ name, resources }) =>
    resources.flatMap(({ spec }) => {
      const { access } = resourceType(spec.type);
      const account = resourceName(spec, spec);
      const now = declared.get(account) ?? [];
      const isWithdrawing =
        head.roles.get(name)?.mode !== "observe" && !logins.has(providedName(spec, "account") ?? undefined);

      return (access?.grants(spec) ?? [])
        .filter((grant) => !(isWithdrawing && access?.login?.withdraws(grant)))
        .filter((grant) => !now.some((spec) => access?.revokes(spec, grant) || access?.grants(spec).includes(grant)))
        .map(
          (grant): TrustFact => ({
            code: "account",
            node: null,
            subject: `${account} (${name})`,
            value: `${grant} (unmanaged: stays on the nodes)`,
          }),
        );
    }),
  );
}

/** Returns the keys that can decrypt secrets, and the resources that each secret is written to. */
export function secretFacts(state: DesiredState): readonly TrustFact[] {
  return [...listReaders(state.secretFiles).map(readerFact), ...secretUses(state)];
}

/** A key keeps its access until the secrets are encrypted again. */
export function unrevokedReaderFacts(base: DesiredState, head: DesiredState): readonly TrustFact[] {
  return listRemainingReaders(base.secretFiles, head.secretFiles).map(readerFact);
}

function readerFact(value: string): TrustFact {
  return { code: "setting", node: null, subject: "key that can read all secrets", value };
}

/** A role that only observes still sends its secrets to the node, for its checks. */
function secretUses(state: DesiredState): readonly TrustFact[] {
  return [...comparedDeclarationsOf(state).values()].flatMap(({ name, resources }) =>
    resources.flatMap((resource) =>
      secretRefsOf(resource).map((reference) => ({
        code: "secret" as const,
        node: null,
        subject: reference,
        value: `${resourceName(resource.spec, resource.spec)} (${name})`,
      })),
    ),
  );
}
