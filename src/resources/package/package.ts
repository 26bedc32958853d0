import * as z from "zod";
import type { NodeFacts, PackageFact, PackageInstance } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { boolean } from "../../model/scalar.ts";
import { replayPackage } from "../../simulation/from-report.ts";
import { commonKeys, presence } from "../common-keys.ts";
import type { CompareContext, Declared, Finding, Observed, Problem, ResourceType } from "../contract.ts";
import { drifted } from "../drift-finding.ts";
import { agreeExceptFor, exclusiveKeys } from "../key-problems.ts";
import { error } from "../paths/path-problems.ts";
import { singleAction } from "../single-action.ts";
import { unsatisfiable } from "../unsatisfiable.ts";
import { compareDebianVersions } from "./debian-version.ts";
import { PACKAGE_DOCS } from "./package-docs.ts";
import { withOptions } from "./package-options.ts";

export interface PackageRecord {
  readonly type: "package";
  readonly id: string;
  /** Package name: `curl`, or `libc6:i386` for one architecture. */
  readonly name: string;
  /** An exact Debian version, or `present` for any. */
  readonly version: string;
  readonly names?: readonly string[] | undefined;
  readonly hold?: boolean | undefined;
  readonly purge?: boolean | undefined;
  readonly recommends?: boolean | undefined;
  readonly state: "present" | "absent";
}

const packageName = z
  .string()
  .max(200)
  .regex(/^(?:[A-Z]|[A-Za-z0-9][\w+.-]*[\w+.])(:[a-z0-9][\w-]*)?$/, "must be a package name, :architecture allowed");

const schema = z
  .strictObject({
    type: z.literal("package"),
    ...commonKeys,
    name: packageName.optional().describe("Package name: `curl`, or `libc6:i386` for one architecture."),
    names: z
      .array(packageName)
      .optional()
      .describe("Or several names. Each becomes a resource with the other keys of this one."),
    version: z
      .string()
      .max(200)
      .regex(/^(present|([0-9]+:)?[0-9][\w.+~^-]*)$/, "must be an exact version, or present for any")
      .default("present")
      .describe("An exact version as dpkg or rpm prints it, epoch and revision included, or `present` for any."),
    hold: boolean
      .optional()
      .describe(
        "apt only. true keeps upgrades away from it, and false lifts a hold. If left out, a hold blocks changes.",
      ),
    purge: boolean
      .optional()
      .describe("With `state: absent`: also delete its configuration and data. With apt this cannot be rolled back."),
    recommends: boolean
      .optional()
      .describe("Whether recommended packages are installed with it. Default: the node's own setting."),
    state: presence,
  })
  .transform(
    (written): PackageRecord => ({
      ...written,
      name: written.name ?? "",
      id: written.id ?? `package:${written.name ?? ""}`,
    }),
  );

/** An apt package (host-state §2, §3; DESIGN §3.2). */
export const packageType: ResourceType<PackageRecord> = {
  type: "package",
  alwaysHashed: ["version", "state"],
  replay: replayPackage,
  provides: "package",
  summary: "An apt or dnf package: installed in any version or an exact one, or absent.",
  query: "dpkg-query or rpm -q of all names; of all packages when a name may be virtual",
  docs: PACKAGE_DOCS,
  hasSideEffects: true,
  schema,
  problems,
  claims: (record) => [`package:${record.name}`],
  agrees: (one, other) =>
    [one.version, other.version].includes("present")
      ? agreeExceptFor(one, other, "version")
      : agreeExceptFor(one, other),
  /** Half installed counts, configuration files of one that was removed do not. */
  stands: ({ record }, facts) => {
    const fact = facts.packages.get(record.name);
    return fact !== undefined && (fact.providedBy.length > 0 || present(matching(record, fact)).length > 0);
  },
  removal: ({ name, state, hold }) =>
    state === "absent" ? null : { name, state: "absent", ...(hold ? { hold: "false" } : {}) },
  expand: ({ name, names, version, state, hold, purge, recommends }) => {
    const options = { hold: hold?.toString(), purge: purge?.toString(), recommends: recommends?.toString() };
    if (names === undefined || name !== "") return null;
    return [...new Set(names)].map((one) => ({ type: "package", name: one, version, state, ...options }));
  },
  describe: ({ hold, purge, state }) =>
    purge ? "purge" : hold === undefined || state === "absent" ? "" : `hold: ${hold}`,
  queries: (record) => ({ ...NO_QUERIES, packages: [record.name] }),
  observe: ({ record }, facts) => observe(record, facts),
  compare,
  actions: (resource, finding, facts) =>
    singleAction(finding.verb, withOptions(resource.record, operations(resource, finding, facts), facts)),
  interrupts: ({ verb }) => (verb === "upgrade" || verb === "remove" ? "stop" : null),
};

function problems({ record }: Declared<PackageRecord>): readonly Problem[] {
  if (record.name === "") return [error("missing-key", "name", "name is missing", "add name: or names:")];
  if (record.names !== undefined) return exclusiveKeys({ name: record.name, names: record.names });
  if (record.purge && record.state === "present")
    return [error("invalid-value", "purge", "only a removal purges", "add state: absent, or remove purge")];
  if (record.state === "present" || record.version === "present") return [];
  return [
    {
      code: "version-of-absent",
      severity: "error",
      key: "version",
      message: `${record.name} is declared absent, so it has no version`,
      hint: "remove version; absent means no version is installed",
    },
  ];
}

function observe(record: PackageRecord, facts: NodeFacts): Observed | null {
  const fact = facts.packages.get(record.name);
  if (fact === undefined) return { installed: null, version: "" };
  const instance = representative(record, fact);
  if (instance === undefined) {
    if (fact.providedBy.length === 0) return null;
    return { installed: true, version: "", virtual: true, provided_by: fact.providedBy };
  }
  const others = present(matching(record, fact)).filter((other) => other !== instance);
  return {
    installed: instance.status === "installed",
    version: isPresent(instance) ? instance.version : "",
    status: instance.status,
    architecture: instance.architecture,
    ...(instance.want === "hold" ? { hold: true } : {}),
    ...(others.length > 0 ? { other_architectures: others.map((other) => other.architecture) } : {}),
  };
}

/** Whichever role installs a shared package uses the options of all, so that a pinned one is never downgraded. */
function withSharedOptions(
  finding: Finding | null,
  record: PackageRecord,
  { everyResource = [] }: CompareContext,
): Finding | null {
  if (finding?.verb !== "install") return finding;
  const same = everyResource
    .map((other) => other.record as PackageRecord)
    .filter(({ type, name }) => type === record.type && name === record.name);
  const version = [record, ...same].find((one) => one.version !== "present")?.version;
  const recommends = [record, ...same].find((one) => one.recommends !== undefined)?.recommends;
  return drifted("install", finding.reasons, { ...finding.params, version, recommends });
}

function compare({ record }: Declared<PackageRecord>, facts: NodeFacts, context: CompareContext): Finding | null {
  const { has } = facts.identity;
  if (!has.has("dpkg") && !has.has("rpm")) return unsatisfiable("no-dpkg");
  if (!has.has("dpkg") && record.hold === true) return unsatisfiable("hold-unsupported");
  const fact = facts.packages.get(record.name);
  if (fact === undefined) return unsatisfiable("not-observed");
  return record.state === "absent"
    ? compareAbsent(record, fact)
    : (withSharedOptions(comparePresent(record, fact), record, context) ?? compareHold(record, fact));
}

function compareHold(record: PackageRecord, fact: PackageFact): Finding | null {
  const isHeld = representative(record, fact)?.want === "hold";
  return (record.hold ?? isHeld) === isHeld ? null : drifted("write", ["hold"], { name: record.name });
}

function compareAbsent(record: PackageRecord, fact: PackageFact): Finding | null {
  const there = record.purge ? matching(record, fact) : present(matching(record, fact));
  if (there.length === 0) return null;
  if (record.hold === undefined && there.some((instance) => instance.want === "hold"))
    return unsatisfiable("package-held");
  return {
    verb: "remove",
    severity: "drift",
    reasons: [...new Set(there.map((instance) => instance.status))],
    params: { name: record.name, from: there.map((instance) => instance.version)[0] ?? "" },
  };
}

function comparePresent(record: PackageRecord, fact: PackageFact): Finding | null {
  const pinned = record.version === "present" ? null : record.version;
  const instance = representative(record, fact);
  if (instance === undefined || !isPresent(instance)) {
    if (fact.providedBy.length > 0 && instance === undefined) {
      // apt refuses `virtual=version` (pitfall 21); without a version the provider is what was asked for.
      return pinned === null ? null : unsatisfiable("virtual-version");
    }
    return install(record, [instance === undefined ? "missing" : instance.status], {});
  }
  if (instance.status !== "installed") {
    // Interrupted or failed half-way (pitfall 25): every later apt call fails until it is configured.
    return install(record, [instance.status], { repair: true });
  }
  if (pinned === null || pinned === instance.version) return null;
  if (instance.want === "hold" && record.hold === undefined) return unsatisfiable("package-held", "version");
  const downgrade = compareDebianVersions(pinned, instance.version) < 0;
  return {
    verb: "upgrade",
    severity: "drift",
    reasons: ["version"],
    params: { name: record.name, version: pinned, from: instance.version, ...(downgrade ? { downgrade } : {}) },
  };
}

function install(record: PackageRecord, reasons: readonly string[], more: Readonly<Record<string, unknown>>): Finding {
  const version = record.version === "present" ? {} : { version: record.version };
  return { verb: "install", severity: "drift", reasons, params: { name: record.name, ...version, ...more } };
}

function operations({ record }: Declared<PackageRecord>, finding: Finding, facts: NodeFacts): readonly NodeOperation[] {
  if (finding.verb !== "remove") {
    const shared = finding.params as Partial<Pick<PackageRecord, "version" | "recommends">>;
    const { version = record.version === "present" ? null : record.version, recommends = record.recommends } = shared;
    return [
      {
        do: "install-package",
        name: record.name,
        version,
        repair: finding.params.repair === true,
        ...(recommends === undefined ? {} : { recommends }),
      },
    ];
  }
  const fact = facts.packages.get(record.name) ?? { instances: [], providedBy: [] };
  return present(matching(record, fact)).map((instance) => ({ do: "remove-package", name: nameOf(record, instance) }));
}

/** A name alone means the node's own architecture to apt, so another one must be named. */
function nameOf(record: PackageRecord, instance: PackageInstance): string {
  const { name } = split(record.name);
  return instance.native ? name : `${name}:${instance.architecture}`;
}

/** The instance that answers for the record: an installed one, else one that is half there, else what was left over. */
function representative(record: PackageRecord, fact: PackageFact): PackageInstance | undefined {
  const candidates = matching(record, fact).filter(
    (instance) => record.state === "absent" || split(record.name).architecture !== null || instance.native,
  );
  return (
    // rpm installs several versions of a kernel side by side.
    candidates.find(({ status, version }) => status === "installed" && version === record.version) ??
    candidates.find((instance) => instance.status === "installed") ??
    candidates.find(isPresent) ??
    candidates.find((instance) => instance.status === "config-files")
  );
}

/** A package for all architectures answers for each of them (pitfall 19). */
function matching(record: PackageRecord, fact: PackageFact): readonly PackageInstance[] {
  const { architecture } = split(record.name);
  return fact.instances.filter(
    (instance) => architecture === null || instance.architecture === architecture || instance.architecture === "all",
  );
}

function split(name: string): { name: string; architecture: string | null } {
  const [plain = name, architecture = null] = name.split(":");
  return { name: plain, architecture };
}

function present(instances: readonly PackageInstance[]): readonly PackageInstance[] {
  return instances.filter(isPresent);
}

/** Removed is absent, although dpkg still knows the name and prints a version (pitfall 17). */
function isPresent(instance: PackageInstance): boolean {
  return instance.status !== "not-installed" && instance.status !== "config-files";
}
