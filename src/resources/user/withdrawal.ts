import { toBinaryString } from "../../kit/base64.ts";
import { sha256Hex } from "../../kit/digest.ts";
import { parseAuthorizedKey } from "../../kit/ssh/authorized-key.ts";
import { accountOf, localGroupsOf } from "../../model/node/accounts.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import { byteContent } from "../../model/text-content.ts";
import type { LoginCapability } from "../capabilities/access.ts";
import type { ResourceFinding } from "../contract.ts";
import { driftFinding } from "../drift-finding.ts";
import { setMembership } from "./directory-user.ts";
import { readSshLoginSettings } from "./login.ts";
import type { UserSpec } from "./user-spec.ts";

export const PRIMARY_GROUP = "primary group ";

const WITHDRAWN = "access-withdrawn";

/** What a withdrawal takes from an account. A key is named by its comment, and identified by its hash. */
interface Withdrawal {
  readonly groups: readonly string[];
  readonly keys: readonly string[];
  readonly key_names: readonly string[];
}

/** The options and comment of a key may have been edited on the node, so only the key itself counts. */
export function hashOfKey(line: string): string {
  return sha256Hex(parseAuthorizedKey(line)?.base64 ?? line);
}

function keysOnNode(spec: UserSpec, facts: NodeFacts): readonly string[] {
  return readSshLoginSettings(spec, facts).own.flatMap(({ keys }) => keys ?? []);
}

export const ACCOUNT_LOGIN: LoginCapability<UserSpec> = {
  declared: ({ groups = [], authorized_keys = [] }) => ({ groups, keys: authorized_keys.map(hashOfKey) }),
  manages: ({ state, groups, append, authorized_keys }) => ({
    groups: state === "absent" || (groups !== undefined && append !== true),
    keys: state === "absent" || authorized_keys !== undefined,
  }),
  withdraws: (grant) => !grant.startsWith(PRIMARY_GROUP),
  withdraw: (spec, access, facts) => {
    const groups = localGroupsOf(spec.name, facts).filter((group) => access.groups.includes(group));
    const lines = keysOnNode(spec, facts).filter((line) => access.keys.includes(hashOfKey(line)));
    if (groups.length + lines.length === 0) return null;

    const names = lines
      .map((line) => parseAuthorizedKey(line))
      .map((key) => key?.comment || `…${key?.base64.slice(-8)}`);
    const withdrawal: Withdrawal = {
      groups,
      keys: lines.map(hashOfKey),
      key_names: names.map((name) => name.slice(0, 80)),
    };
    return driftFinding("write", [WITHDRAWN], { ...withdrawal });
  },
  isOpen: (spec, facts) => {
    const account = accountOf(spec.name, facts) ?? null;
    if (account === null || spec.name === "root") return false;

    const hasKeys = readSshLoginSettings(spec, facts).own.some(({ keys }) => keys?.length !== 0);
    return hasKeys || !/\/(nologin|false)$/.test(account.shell);
  },
  admitsLogin: (spec, apartFrom, facts) => {
    const account = accountOf(spec.name, facts) ?? null;
    if (account === null) return false;

    const login = readSshLoginSettings(spec, facts);
    const hasUnreadableKeys = login.own.some(({ keys }) => keys === null);
    const hasOtherKeys = keysOnNode(spec, facts).some((line) => !apartFrom.keys.includes(hashOfKey(line)));
    const takesPassword = login.is("password", "set") && login.is("passwordauthentication", "yes");
    return hasUnreadableKeys || hasOtherKeys || takesPassword;
  },
};

export function isWithdrawal({ reasons }: Pick<ResourceFinding, "reasons">): boolean {
  return reasons.includes(WITHDRAWN);
}

export function withdrawalOf({ params }: ResourceFinding): Withdrawal {
  const { groups = [], keys = [], key_names = [] } = params as Partial<Withdrawal>;
  return { groups, keys, key_names };
}

export function describeWithdrawal(finding: ResourceFinding): string {
  const { groups, key_names } = withdrawalOf(finding);
  return `withdraws ${[...groups.map((group) => `group ${group}`), ...key_names.map((name) => `key ${name}`)].join(", ")}`;
}

/** Returns the operations that end memberships and delete keys. All other lines of a key file stay as they are. */
export function withdrawalOperations(
  spec: UserSpec,
  finding: ResourceFinding,
  facts: NodeFacts,
): readonly NodeOperation[] {
  const { groups, keys } = withdrawalOf(finding);
  const isWithdrawn = (line: string): boolean => keys.includes(hashOfKey(line.trim()));

  const rewrites = readSshLoginSettings(spec, facts).own.flatMap(({ path, found, keys: lines }): NodeOperation[] => {
    const bytes = facts.texts.get(path);
    if (found === null || !bytes || !lines?.some(isWithdrawn)) return [];

    const kept = toBinaryString(bytes)
      .split(/(?<=\n)/)
      .filter((line) => !isWithdrawn(line));
    const content = byteContent(Uint8Array.from(kept.join(""), (character) => character.charCodeAt(0)));
    return [{ do: "write-file", path, content, mode: found.mode, owner: found.owner, group: found.group }];
  });
  return [...groups.map((group) => setMembership({ name: spec.name, group, isMember: false })), ...rewrites];
}
