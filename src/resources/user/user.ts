import * as z from "zod";
import { directoryOf } from "../../kit/paths.ts";
import { ACCOUNT_FILES, type Account, accountOf, localGroupsOf } from "../../model/node/accounts.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import type { NodeQueries } from "../../model/node/node-query.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { absolutePath, account, boolean, positiveInteger } from "../../model/scalar.ts";
import { commonKeys, presenceSchema } from "../common-keys.ts";
import type {
  CompareContext,
  DeclaredResource,
  ObservedResourceState,
  ResourceFinding,
  ResourceProblem,
} from "../contract.ts";
import { directoryFinding, directoryQuery, idInDirectory } from "../directory-accounts.ts";
import { haveSameValuesExcept } from "../key-problems.ts";
import { notYetInForceFinding } from "../not-in-force.ts";
import { declaredPath } from "../paths/declared-path.ts";
import { mayProvideProgram } from "../paths/may-provide-program.ts";
import type { ResourceType } from "../resource-type.ts";
import { singleAction } from "../single-action.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { accountPartsToKeep, removalOperations } from "./account-removal.ts";
import { differingKeyFiles, isSameSet, keyObstacle, keyOperations } from "./authorized-keys.ts";
import { accountWithGroupName, directoryGroupQueries, groupsInDirectory } from "./directory-groups.ts";
import { compareDirectoryUser, membershipOperations } from "./directory-user.ts";
import type { SshLoginSettings } from "./login.ts";
import {
  defaultHome,
  defaultKeyFile,
  listUndeclaredCredentials,
  loginQuery,
  loginRefusalReasons,
  ROOT_IS_REFUSED,
  readSshLoginSettings,
} from "./login.ts";
import { keyProblems, publicKey } from "./public-key.ts";
import { USER_DOCS } from "./user-docs.ts";
import type { UserSpec } from "./user-spec.ts";
import { ACCOUNT_LOGIN, describeWithdrawal, isWithdrawal, PRIMARY_GROUP, withdrawalOperations } from "./withdrawal.ts";

const schema = z
  .strictObject({
    type: z.literal("user"),
    ...commonKeys,
    name: account.describe("Login name."),
    system: boolean
      .prefault("false")
      .describe("true: a new account gets a system uid, no login shell and no home directory."),
    uid: positiveInteger
      .refine((uid) => uid < 2 ** 32 - 1, "must be below 4294967295")
      .optional()
      .describe("Numeric user id. By default a new account gets one that no removed account had."),
    group: account
      .optional()
      .describe(
        "Primary group, by name or number; it must exist. By default a new account gets a group of its own name.",
      ),
    comment: z
      .string()
      .max(500)
      .regex(/^[^:\p{Cc}]*$/u, "must be one line without a colon")
      .optional()
      .describe("Full name or description. Not managed when left out."),
    home: absolutePath.optional().describe("Home directory. Not managed when left out; files are not moved."),
    create_home: boolean
      .optional()
      .describe(
        "Whether a new account gets its home directory. Default: yes, unless `system`. With `authorized_keys` it always does.",
      ),
    shell: absolutePath.optional().describe("Login shell. Not managed when left out."),
    groups: z
      .array(account)
      .optional()
      .describe(
        "All its other groups; they must exist. Lists from several roles are merged. Not managed when left out.",
      ),
    append: boolean.optional().describe("true: add the account to `groups` and keep its other memberships."),
    authorized_keys: z
      .array(publicKey)
      .optional()
      .describe("All public keys that may log in as it, in full. Not managed when left out."),
    state: presenceSchema,
  })
  .transform((written): UserSpec => ({ ...written, id: written.id ?? `user:${written.name}` }));

/** The `user` resource type, which manages a local account, or the local groups of one from a directory service. */
export const user: ResourceType<UserSpec> = {
  type: "user",
  alwaysHashed: ["system", "state"],
  summary: "A system or login account: its uid, home, shell, groups and the keys that may log in as it.",
  query:
    "/etc/passwd, /etc/group, getent for other accounts, sshd's effective settings, and every key file that sshd reads for the account",
  docs: USER_DOCS,
  schema,
  state: ({ state }) => state,
  shownKeys: ["group", "shell"],
  problems,
  needs: (spec, facts) => ({
    paths: [
      spec.home ?? accountOf(spec.name, facts)?.home ?? defaultHome(spec),
      spec.shell,
      ...(spec.authorized_keys === undefined ? [] : readSshLoginSettings(spec, facts).own.map(({ path }) => path)),
    ],
    groups: spec.groups ?? [],
  }),
  writes: ({ spec }) => {
    const canLogIn = spec.shell === undefined ? spec.system !== true : !/\/(nologin|false)$/.test(spec.shell);
    // The account's own keys are listed by `grants`.
    return canLogIn ? [{ path: defaultHome(spec), effect: { kind: "home", account: spec.name } }] : [];
  },
  assets: (spec) => [
    `user:${spec.name}`,
    ...(spec.authorized_keys === undefined ? [] : [`path:${defaultKeyFile(spec)}`]),
  ],
  access: {
    grants: ({ group: primary, groups = [], authorized_keys = [] }) => [
      ...(primary === undefined ? [] : [`${PRIMARY_GROUP}${primary}`]),
      ...groups.map((group) => `group ${group}`),
      ...authorized_keys,
    ],
    withGrants: (spec, grants) => ({
      ...spec,
      group: grants.has(`${PRIMARY_GROUP}${spec.group}`) ? spec.group : undefined,
      groups: spec.groups?.filter((group) => grants.has(`group ${group}`)),
      authorized_keys: spec.authorized_keys?.filter((key) => grants.has(key)),
    }),
    revokes: ({ state, group, groups, append, authorized_keys }, grant) => {
      if (state === "absent") return true;
      if (grant.startsWith(PRIMARY_GROUP)) return group !== undefined;
      return grant.startsWith("group ") ? groups !== undefined && append !== true : authorized_keys !== undefined;
    },
    login: ACCOUNT_LOGIN,
  },
  agrees: (one, other) => haveSameValuesExcept(one, other, "groups", "append", "system"),
  stands: ({ spec }, facts) => (accountOf(spec.name, facts) ?? idInDirectory("passwd", spec.name, facts)) !== null,
  removal: ({ name, home, state }) => (state === "absent" ? null : { name, ...(home && { home }), state: "absent" }),
  leftover: { isInert: true },
  queries,
  observe,
  compare,
  describe: (_spec, finding) =>
    isWithdrawal(finding)
      ? describeWithdrawal(finding)
      : ["uid", "home", "shell"]
          .flatMap((key) => (key in finding.params ? `${key} ${finding.params[key]}` : []))
          .join(", "),
  actions: (resource, finding, facts) =>
    singleAction(
      finding.verb,
      isWithdrawal(finding)
        ? withdrawalOperations(resource.spec, finding, facts)
        : operations(resource, finding, facts),
    ),
  provides: { kind: "account", name: ({ name }) => name },
  accounts: { group: ({ group }) => group },
  disruption: { mayLockOut: () => true },
  sequence: { readsEarlier: ({ authorized_keys }) => authorized_keys !== undefined },
};

function queries(spec: UserSpec): NodeQueries {
  const directory = [directoryQuery("passwd", spec.name), ...directoryGroupQueries(spec)];
  if (spec.authorized_keys === undefined && spec.state === "present")
    return { ...NO_QUERIES, texts: ACCOUNT_FILES, probes: directory };

  const file = defaultKeyFile(spec);
  return {
    ...NO_QUERIES,
    texts: [...ACCOUNT_FILES, file],
    paths: [defaultHome(spec), directoryOf(file), file].map((path) => ({ path, hash: false, entries: false })),
    probes: [loginQuery(spec), ...directory],
  };
}

function problems({ spec }: DeclaredResource<UserSpec>): readonly ResourceProblem[] {
  if (spec.state === "absent" && spec.name === "root") {
    const hint = "to keep root out, declare authorized_keys: []";
    return [{ code: "not-ours", severity: "error", key: "state", message: "root cannot be removed", hint }];
  }
  return keyProblems(spec.authorized_keys ?? []);
}

/** Returns the observed state of an account. From its key files, only lines that are public keys are reported. */
function observe({ spec }: DeclaredResource<UserSpec>, facts: NodeFacts): ObservedResourceState | null {
  const found = accountWithGroupName(spec, facts);
  if (found === undefined) return { exists: null };
  if (found === null) {
    const isInDirectory = typeof idInDirectory("passwd", spec.name, facts) === "number";
    return isInDirectory ? { exists: true, groups: localGroupsOf(spec.name, facts) } : null;
  }

  const { uid, home, shell, groups } = found;
  const lines = readSshLoginSettings(spec, facts).own.flatMap(({ keys }) => keys ?? []);
  const keys = lines.filter((key) => publicKey.safeParse(key).success);
  return {
    exists: true,
    ...(spec.uid === undefined ? {} : { uid }),
    ...(spec.group === undefined ? {} : { group: found.group }),
    ...(spec.comment === undefined ? {} : { comment: found.comment }),
    home,
    shell,
    groups,
    ...(spec.authorized_keys === undefined ? {} : { authorized_keys: keys }),
  };
}

/**
 * Adds the existing memberships that other roles of the node declare, so that one role does not remove another's
 * groups.
 */
function withSharedGroups(
  spec: UserSpec,
  current: readonly string[],
  { everyResource = [] }: CompareContext,
): UserSpec {
  if (spec.groups === undefined) return spec;
  const shared = everyResource
    .map((other) => other.spec as UserSpec)
    .flatMap(({ type, name, groups = [] }) => (type === spec.type && name === spec.name ? groups : []));
  return { ...spec, groups: [...new Set([...spec.groups, ...shared.filter((group) => current.includes(group))])] };
}

function compare(
  { spec }: DeclaredResource<UserSpec>,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const foreign = groupsInDirectory(spec, facts);
  if (foreign.length === 0) return compareAccount(spec, facts, context);

  // Other differences come first, because they may revoke access.
  const local = compareAccount(
    { ...spec, groups: spec.groups?.filter((group) => !foreign.includes(group)) },
    facts,
    context,
  );
  if (local !== null && local.severity !== "warn") return local;

  return directoryFinding(
    `a directory service has the members of ${foreign.join(", ")}; add ${spec.name} there, and list only local groups`,
  );
}

function compareAccount(spec: UserSpec, facts: NodeFacts, context: CompareContext): ResourceFinding | null {
  const found = accountWithGroupName(spec, facts);
  const directoryUid = idInDirectory("passwd", spec.name, facts);
  if (found === undefined || directoryUid === "unknown") return unsatisfiableFinding("not-observed");
  if (directoryUid !== null)
    return compareDirectoryUser(withSharedGroups(spec, localGroupsOf(spec.name, facts), context), directoryUid, facts);

  const login = readSshLoginSettings(spec, facts);
  if (spec.state === "absent") return compareAbsent(spec.name, found, login, context);

  const obstacle = keyObstacle(spec, login);
  if (obstacle !== null) return obstacle;

  const { uid, group, comment, home, shell, groups, authorized_keys } = spec;
  if (found === null) {
    const params = stated({ uid, group, comment, home, shell, groups, authorized_keys });
    return { verb: "install", severity: "drift", reasons: ["missing"], params };
  }
  if (home === undefined && authorized_keys !== undefined && found.home !== defaultHome(spec))
    return unsatisfiableFinding("home-elsewhere");

  return (
    difference(withSharedGroups(spec, found.groups, context), found, login, facts) ??
    loginFinding(spec, found, login, facts, context)
  );
}

function compareAbsent(
  name: string,
  found: Account | null,
  login: SshLoginSettings,
  context: CompareContext,
): ResourceFinding | null {
  if (found !== null && (name === "root" || login.is("controller", "yes"))) return unsatisfiableFinding("own-account");
  if (found !== null)
    return {
      verb: "remove",
      severity: "drift",
      reasons: ["exists"],
      params: accountPartsToKeep(name, found, login, context),
    };

  const [uid] = login.values("processes");
  if (uid === undefined) return null;

  const text = `removed, but its processes still run; end them on the node with: pkill -KILL -U ${Number(uid)}`;
  return warning("processes-remain", text);
}

function difference(spec: UserSpec, found: Account, login: SshLoginSettings, facts: NodeFacts): ResourceFinding | null {
  const { uid, group, comment, home, shell, groups, append, authorized_keys } = spec;
  const wantedGroups = [...(groups ?? []), ...(append === true ? found.groups : [])];
  const differing = stated({
    uid: uid === found.uid ? undefined : uid,
    group: group === found.group || group === String(found.gid) ? undefined : group,
    comment: comment === found.comment ? undefined : comment,
    home: home === found.home ? undefined : home,
    shell: shell === found.shell ? undefined : shell,
    groups: isSameSet(wantedGroups, found.groups) ? undefined : groups,
  });

  const keys = new Set(differingKeyFiles(spec, login, facts).map(({ reason }) => reason));
  const isLocked = (authorized_keys ?? []).length > 0 && login.is("usepam", "no") && login.is("password", "unset");
  const reasons = [...Object.keys(differing), ...keys, ...(isLocked ? ["account-locked"] : [])];
  if (reasons.length === 0) return null;

  const params = keys.size === 0 ? differing : { ...differing, authorized_keys };
  return { verb: "write", severity: "drift", reasons, params };
}

/** Reports declared keys that sshd refuses, and warns of other credentials that it accepts. */
function loginFinding(
  spec: UserSpec,
  found: Account,
  login: SshLoginSettings,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const { name, authorized_keys: keys } = spec;
  if (keys === undefined) return null;

  const refused = keys.length === 0 ? [] : loginRefusalReasons(name, found, login, facts);
  const others = listUndeclaredCredentials(name, keys, login);
  const text = [
    ...(refused.length === 0 ? [] : [`sshd refuses the declared keys: ${refused.join(", ")}`]),
    ...(others.length === 0 ? [] : [`sshd also accepts ${others.join(", ")}`]),
  ].join("; ");
  if (refused.length === 0) return text === "" ? null : warning("other-credentials", text);

  // Images often come with keys for root, which a hardened sshd then refuses on purpose.
  if (refused.includes(ROOT_IS_REFUSED)) return warning("login-refused", text);

  const maySupply = (other: DeclaredResource): boolean =>
    declaredPath(other)?.startsWith("/etc/ssh/") === true ||
    (login.is("shell", "missing") && mayProvideProgram(other, found.shell));
  const detail = `sshd refuses the keys of ${name}: ${refused.join(", ")}`;
  const finding = notYetInForceFinding(context, maySupply, { reason: "login-refused", detail });
  return { ...finding, params: { ...finding.params, ...warning("login-refused", text).params } };
}

function warning(reason: string, login: string): ResourceFinding {
  return { verb: "noop", severity: "warn", reasons: [reason], params: { login: login.slice(0, 500) } };
}

function stated(params: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  return Object.fromEntries(Object.entries(params).filter(([, value]) => value !== undefined));
}

const ACCOUNT_REASONS = ["missing", "uid", "group", "comment", "home", "shell", "groups", "account-locked"];

function operations(
  { spec }: DeclaredResource<UserSpec>,
  finding: ResourceFinding,
  facts: NodeFacts,
): readonly NodeOperation[] {
  const { name, system, uid, group, comment, home = null, shell = null, append, authorized_keys } = spec;
  const groups = (finding.params.groups as readonly string[] | undefined) ?? null;
  if (idInDirectory("passwd", name, facts) !== null) return membershipOperations(spec, groups ?? [], facts);

  const login = readSshLoginSettings(spec, facts);
  if (finding.verb === "remove") return removalOperations(name, finding, login, facts);

  const setAccount: NodeOperation = {
    do: "set-account",
    name,
    system,
    home,
    shell,
    groups,
    needsHome: (spec.create_home ?? !system) || authorized_keys !== undefined,
    ...(uid === undefined ? {} : { uid }),
    ...(group === undefined ? {} : { group }),
    ...(comment === undefined ? {} : { comment }),
    ...(append === true ? { appends: true } : {}),
    ...(finding.reasons.includes("account-locked") ? { password: "*" } : {}),
  };

  return [
    ...(finding.reasons.some((reason) => ACCOUNT_REASONS.includes(reason)) ? [setAccount] : []),
    ...keyOperations(spec, accountOf(name, facts) ?? null, login, facts),
  ];
}
