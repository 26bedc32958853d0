import * as z from "zod";
import { ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import type { NodeFacts, PackageFact, PackageInstance } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { boolean } from "../../model/scalar.ts";
import { replayPackage } from "../../simulation/from-report.ts";
import { commonKeys, presenceSchema } from "../common-keys.ts";
import type {
  CompareContext,
  DeclaredResource,
  ObservedResourceState,
  ResourceFinding,
  ResourceProblem,
} from "../contract.ts";
import { refuseDnf5 } from "../dnf5.ts";
import { driftFinding } from "../drift-finding.ts";
import { exclusiveKeyProblems, haveSameValuesExcept } from "../key-problems.ts";
import { resourceError } from "../paths/path-problems.ts";
import type { ResourceType } from "../resource-type.ts";
import { singleAction } from "../single-action.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { automaticQuery, compareMark, isAutomatic, setMark } from "./automatic-mark.ts";
import { compareDebianVersions } from "./debian-version.ts";
import { PACKAGE_DOCS } from "./package-docs.ts";
import { withHoldAndPurge } from "./package-options.ts";
import type { PackageSpec } from "./package-spec.ts";

const DATABASE_PACKAGE =
  /^(postgresql|timescaledb|mysql|mariadb|percona|mongodb|redis|valkey|elasticsearch|opensearch|clickhouse|cassandra|couchdb|influxdb|neo4j|etcd|rabbitmq)/;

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
        "apt only. true keeps upgrades away from it, and false lifts a hold. Without this key, rollcall does not change a package that the node holds.",
      ),
    purge: boolean
      .optional()
      .describe("With `state: absent`: also delete its configuration and data. With apt this cannot be rolled back."),
    recommends: boolean
      .optional()
      .describe("Whether recommended packages are installed with it. Default: the node's own setting."),
    state: presenceSchema,
  })
  .transform(
    (written): PackageSpec => ({
      ...written,
      name: written.name ?? "",
      id: written.id ?? `package:${written.name ?? ""}`,
    }),
  );

/** The `package` resource type, which manages an apt or dnf package. */
export const packageType: ResourceType<PackageSpec> = {
  type: "package",
  alwaysHashed: ["version", "state"],
  summary: "An apt or dnf package: installed in any version or an exact one, or absent.",
  query: "dpkg-query or rpm -q of all names; of all packages when a name may be virtual",
  docs: PACKAGE_DOCS,
  schema,
  state: ({ state }) => state,
  shownKeys: ["version"],
  problems,
  writes: () => [],
  assets: (spec) => [`package:${spec.name}`],
  agrees: (one, other) =>
    [one.version, other.version].includes("present")
      ? haveSameValuesExcept(one, other, "version")
      : haveSameValuesExcept(one, other),
  /** A half-installed package counts as existing, but the leftover config files of a removed package do not. */
  stands: ({ spec }, facts) => {
    const fact = facts.packages.get(spec.name);
    return fact !== undefined && (fact.providedBy.length > 0 || present(matching(spec, fact)).length > 0);
  },
  leftover: { isInert: true },
  removal: ({ name, state, hold }) =>
    state === "absent" ? null : { name, state: "absent", ...(hold ? { hold: "false" } : {}) },
  describe: ({ hold, purge, state }) =>
    purge ? "purge" : hold === undefined || state === "absent" ? "" : `hold: ${hold}`,
  queries: (spec) => ({
    ...NO_QUERIES,
    packages: [spec.name],
    ...(spec.state === "present" && { probes: [automaticQuery(spec.name)] }),
  }),
  observe: ({ spec }, facts) => observe(spec, facts),
  compare: (resource, facts, context) => refuseDnf5(compare(resource, facts, context), facts),
  actions: (resource, finding, facts) =>
    singleAction(finding.verb, withHoldAndPurge(resource.spec, operations(resource, finding, facts), facts)),
  provides: { kind: "package", name: ({ name }) => name },
  sideEffects: { mayCreateAnything: true },
  keep: { properties: ["version"] },
  rollback: {
    whyIrreversible: ({ name, version }, earlier) =>
      DATABASE_PACKAGE.test(name) && ![undefined, "present", version].includes(earlier?.version)
        ? "is a database, whose newer version may have converted its data"
        : null,
  },
  simulation: { replay: replayPackage },
  composite: {
    expand: ({ name, names, version, state, hold, purge, recommends }) => {
      const options = { hold: hold?.toString(), purge: purge?.toString(), recommends: recommends?.toString() };
      if (names === undefined || name !== "") return null;
      return [...new Set(names)].map((name) => ({ type: "package", name: name, version, state, ...options }));
    },
  },
  disruption: { interrupts: ({ verb }) => (verb === "upgrade" || verb === "remove" ? "stop" : null) },
};

const PURGES_CERTIFICATES: ResourceProblem = {
  code: "purges-certificates",
  ...ERROR_IF_NEW,
  key: "purge",
  message: "purging certbot deletes /etc/letsencrypt, with every certificate, key and account",
  hint: "remove purge to keep them",
};

function problems({ spec }: DeclaredResource<PackageSpec>): readonly ResourceProblem[] {
  if (spec.name === "") return [resourceError("missing-key", "name", "name is missing", "add name: or names:")];
  if (spec.names !== undefined) return exclusiveKeyProblems({ name: spec.name, names: spec.names });
  if (spec.purge && spec.state === "present")
    return [resourceError("invalid-value", "purge", "only a removal purges", "add state: absent, or remove purge")];
  if (spec.state === "present" || spec.version === "present")
    return spec.purge && spec.name === "certbot" ? [PURGES_CERTIFICATES] : [];

  return [
    {
      code: "version-of-absent",
      severity: "error",
      key: "version",
      message: `${spec.name} is declared absent, so it has no version`,
      hint: "remove version; absent means no version is installed",
    },
  ];
}

function observe(spec: PackageSpec, facts: NodeFacts): ObservedResourceState | null {
  const fact = facts.packages.get(spec.name);
  if (fact === undefined) return { installed: null, version: "" };

  const instance = representative(spec, fact);
  if (instance === undefined) {
    if (fact.providedBy.length === 0) return null;
    return { installed: true, version: "", virtual: true, provided_by: fact.providedBy };
  }

  const others = present(matching(spec, fact)).filter((other) => other !== instance);
  return {
    installed: instance.status === "installed",
    version: isPresent(instance) ? instance.version : "",
    status: instance.status,
    architecture: instance.architecture,
    ...(instance.want === "hold" ? { hold: true } : {}),
    ...(others.length > 0 ? { other_architectures: others.map((other) => other.architecture) } : {}),
  };
}

/**
 * Merges the options of all roles that declare a package into its installation, so that a pinned package never needs a
 * downgrade.
 */
function withSharedOptions(
  finding: ResourceFinding | null,
  spec: PackageSpec,
  { everyResource = [] }: CompareContext,
): ResourceFinding | null {
  if (finding?.verb !== "install") return finding;
  const same = everyResource
    .map((other) => other.spec as PackageSpec)
    .filter(({ type, name }) => type === spec.type && name === spec.name);
  const version = [spec, ...same].find((spec) => spec.version !== "present")?.version;
  const recommends = [spec, ...same].find((spec) => spec.recommends !== undefined)?.recommends;
  return driftFinding("install", finding.reasons, { ...finding.params, version, recommends });
}

function compare(
  { spec }: DeclaredResource<PackageSpec>,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const { has } = facts.identity;
  if (!has.has("dpkg") && !has.has("rpm")) return unsatisfiableFinding("no-dpkg");
  if (!has.has("dpkg") && spec.hold === true) return unsatisfiableFinding("hold-unsupported");

  const fact = facts.packages.get(spec.name);
  if (fact === undefined) return unsatisfiableFinding("not-observed");

  return spec.state === "absent"
    ? compareAbsent(spec, fact)
    : (withSharedOptions(comparePresent(spec, fact), spec, context) ??
        compareHold(spec, fact) ??
        compareMark(spec.name, facts, context));
}

function compareHold(spec: PackageSpec, fact: PackageFact): ResourceFinding | null {
  const isHeld = representative(spec, fact)?.want === "hold";
  return (spec.hold ?? isHeld) === isHeld ? null : driftFinding("write", ["hold"], { name: spec.name });
}

function compareAbsent(spec: PackageSpec, fact: PackageFact): ResourceFinding | null {
  const there = spec.purge ? matching(spec, fact) : present(matching(spec, fact));
  if (there.length === 0) return null;
  if (spec.hold === undefined && there.some((instance) => instance.want === "hold"))
    return unsatisfiableFinding("package-held");

  return {
    verb: "remove",
    severity: "drift",
    reasons: [...new Set(there.map((instance) => instance.status))],
    params: { name: spec.name, from: there.map((instance) => instance.version)[0] ?? "" },
  };
}

function comparePresent(spec: PackageSpec, fact: PackageFact): ResourceFinding | null {
  const pinned = spec.version === "present" ? null : spec.version;
  const instance = representative(spec, fact);
  if (instance === undefined || !isPresent(instance)) {
    if (fact.providedBy.length > 0 && instance === undefined) {
      // apt cannot install a specific version of a virtual package. Without a version, any provider satisfies the
      // declaration.
      return pinned === null ? null : unsatisfiableFinding("virtual-version");
    }
    return install(spec, [instance === undefined ? "missing" : instance.status], {});
  }

  if (instance.status !== "installed") {
    // The installation was interrupted or failed, and every later apt call fails until the package is configured.
    return install(spec, [instance.status], { repair: true });
  }
  if (pinned === null || pinned === instance.version) return null;
  if (instance.want === "hold" && spec.hold === undefined) return unsatisfiableFinding("package-held", "version");

  const downgrade = compareDebianVersions(pinned, instance.version) < 0;
  return {
    verb: "upgrade",
    severity: "drift",
    reasons: ["version"],
    params: { name: spec.name, version: pinned, from: instance.version, ...(downgrade ? { downgrade } : {}) },
  };
}

function install(
  spec: PackageSpec,
  reasons: readonly string[],
  more: Readonly<Record<string, unknown>>,
): ResourceFinding {
  const version = spec.version === "present" ? {} : { version: spec.version };
  return { verb: "install", severity: "drift", reasons, params: { name: spec.name, ...version, ...more } };
}

function operations(
  { spec }: DeclaredResource<PackageSpec>,
  finding: ResourceFinding,
  facts: NodeFacts,
): readonly NodeOperation[] {
  if (finding.verb === "write" && isAutomatic(spec.name, facts)) return [setMark({ name: spec.name, mark: "manual" })];
  if (finding.verb !== "remove") {
    const shared = finding.params as Partial<Pick<PackageSpec, "version" | "recommends">>;
    const { version = spec.version === "present" ? null : spec.version, recommends = spec.recommends } = shared;
    return [
      {
        do: "install-package",
        name: spec.name,
        version,
        repair: finding.params.repair === true,
        ...(recommends === undefined ? {} : { recommends }),
      },
    ];
  }

  const fact = facts.packages.get(spec.name) ?? { instances: [], providedBy: [] };
  return present(matching(spec, fact)).map((instance) => ({ do: "remove-package", name: nameOf(spec, instance) }));
}

/**
 * Returns the name to pass to apt, with an architecture suffix unless the package is for the node's native
 * architecture.
 */
function nameOf(spec: PackageSpec, instance: PackageInstance): string {
  const { name } = split(spec.name);
  return instance.native ? name : `${name}:${instance.architecture}`;
}

/**
 * Picks the package instance to compare: an installed instance, then a half-installed instance, then leftover config
 * files.
 */
function representative(spec: PackageSpec, fact: PackageFact): PackageInstance | undefined {
  const candidates = matching(spec, fact).filter(
    (instance) => spec.state === "absent" || split(spec.name).architecture !== null || instance.native,
  );
  return (
    // rpm installs several versions of a kernel side by side.
    candidates.find(({ status, version }) => status === "installed" && version === spec.version) ??
    candidates.find((instance) => instance.status === "installed") ??
    candidates.find(isPresent) ??
    candidates.find((instance) => instance.status === "config-files")
  );
}

/** Returns the instances that match the declared architecture. A package with architecture `all` matches any. */
function matching(spec: PackageSpec, fact: PackageFact): readonly PackageInstance[] {
  const { architecture } = split(spec.name);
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

/** Returns whether a package is at least partly installed. dpkg still lists a removed package with its version. */
function isPresent(instance: PackageInstance): boolean {
  return instance.status !== "not-installed" && instance.status !== "config-files";
}
