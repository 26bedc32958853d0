import { isWithin } from "../../../kit/paths.ts";
import { isAnonymousVolume } from "../../../model/node/anonymous-volumes.ts";
import { type FoundMount, isUnpublished, type RebuildNeeds } from "../../../model/node/rebuild-needs.ts";
import type { Workloads } from "../../../model/node/workloads.ts";
import { type ComposeSpec, modelOf } from "../../../resources/compose/compose-spec.ts";
import { isSystemPath } from "../../../resources/compose/data/moved-data.ts";
import { registryOf } from "../../../resources/compose/release/image-registry.ts";
import { isRunning } from "../projects/running-project.ts";
import type { OmittedMachineItem } from "./proposed-role.ts";
import type { ReportedWorkload } from "./reported-workloads.ts";

/** The most important come first: what cannot be made again, what keeps a site down, and then what is less visible. */
export const GAP_KINDS = [
  "data",
  "directory",
  "role",
  "engine",
  "container",
  "network",
  "image",
  "login",
  "file",
  "checkout",
  "certificate",
  "access",
  "source",
  "service",
  "program",
  "origin",
  "other",
] as const;

/** Something that a machine has, and that a new machine with the same roles would lack. */
export interface RebuildGap {
  readonly kind: (typeof GAP_KINDS)[number];
  readonly name: string;
  readonly detail: string;
}

export interface ImportedState {
  readonly needs: RebuildNeeds;
  readonly containers: Workloads["containers"];
  readonly workloads: readonly ReportedWorkload[];
  readonly leftOut: readonly OmittedMachineItem[];
  /** The paths that the node's roles declare. */
  readonly declaredPaths: ReadonlySet<string>;
  /** Those of them whose content is declared too. */
  readonly filledPaths: readonly string[];
  readonly observedRoles: readonly string[];
  readonly stacks: readonly ComposeSpec[];
  /** The external networks that the stacks join, and that no role creates. */
  readonly missingNetworks: readonly string[];
}

/** Lists what the node's roles do not cover, most important first. */
export function findRebuildGaps(state: ImportedState): readonly RebuildGap[] {
  const { needs, declaredPaths } = state;
  const undeclared = (paths: readonly string[]): readonly string[] => paths.filter((path) => !declaredPaths.has(path));
  const gaps = [
    ...named("data", needs.databases),
    ...needs.mounts.flatMap((mount) => mountGap(mount, state) ?? []),
    ...named("directory", undeclaredDirectories(state)),
    ...named("role", state.observedRoles),
    ...named("engine", needs.hasDockerSnap ? ["docker"] : []),
    ...named("network", state.missingNetworks),
    ...imageGaps(state),
    ...named("origin", imagesOfUnknownOrigin(state)),
    ...named("checkout", undeclared(needs.checkouts)),
    ...state.workloads.flatMap((workload) => workloadGap(workload) ?? []),
    ...state.leftOut.flatMap((item) => leftOutGap(item) ?? []),
    ...named("program", undeclared(needs.programs)),
  ];

  const ranked = GAP_KINDS.flatMap((kind) => gaps.filter((gap) => gap.kind === kind));
  const key = ({ kind, name }: RebuildGap): string => (name.startsWith("/") ? name : `${kind} ${name}`);
  const firsts = new Map(ranked.toReversed().map((gap) => [key(gap), gap]));
  return ranked.filter((gap) => firsts.get(key(gap)) === gap);
}

function named(kind: RebuildGap["kind"], names: readonly string[]): readonly RebuildGap[] {
  return names.map((name) => ({ kind, name, detail: "" }));
}

/** Returns the directories with a file that no role declares, and that no other entry of the list covers. */
function undeclaredDirectories({ needs, filledPaths, stacks }: ImportedState): readonly string[] {
  const mounted = needs.mounts.flatMap(({ source }) => (OWN_PATH.test(source) ? [] : source));
  const covered = [
    ...filledPaths,
    ...stacks.map(({ directory }) => directory),
    ...needs.checkouts,
    ...needs.databases,
    ...mounted,
  ];
  const left = needs.contents.filter((path) => !covered.some((directory) => isWithin(path, directory)));
  const found = needs.directories.filter((directory) => left.some((path) => isWithin(path, directory)));
  return found.filter((directory) => !found.some((other) => other !== directory && isWithin(directory, other)));
}

/** Every machine has these. */
const OWN_PATH =
  /^\/($|(usr|bin|lib|lib64|var\/log|var\/lib\/docker|etc\/ssl\/certs)(\/|$)|etc\/(passwd|group|hosts|machine-id)$)/;

function mountGap(mount: FoundMount, { containers, declaredPaths }: ImportedState): RebuildGap | null {
  const { container, volume, source, target, isWritable } = mount;
  if (!containers?.some((other) => other.name === container && isRunning(other))) return null;
  const detail = `${target} of ${container}`;
  if (volume !== null)
    return { kind: "data", name: `volume ${isAnonymousVolume(volume) ? volume.slice(0, 12) : volume}`, detail };
  if (isSystemPath(source) || (OWN_PATH.test(source) && !isWithin(source, "/usr/local"))) return null;
  if (isWritable) return { kind: "data", name: source, detail };
  return declaredPaths.has(source) ? null : { kind: "file", name: source, detail };
}

function imageGaps({ needs, stacks }: ImportedState): readonly RebuildGap[] {
  const stored = { registries: Object.fromEntries(needs.logins.map((host) => [host, true])) };
  const lacking = stacks.flatMap((stack) =>
    pulledImages(stack).flatMap((image): readonly RebuildGap[] => {
      if (isUnpublished(image, needs.unpublishedImages)) return [{ kind: "image", name: image, detail: stack.name }];
      const { host, login } = registryOf(image, stack);
      const isStored = registryOf(image, stored).login !== undefined;
      return isStored && login === undefined ? [{ kind: "login", name: host, detail: stack.name }] : [];
    }),
  );

  return lacking.map((gap) => {
    const users = new Set(lacking.flatMap(({ name, detail }) => (name === gap.name ? detail : [])));
    return { ...gap, detail: `for ${[...users].join(", ")}` };
  });
}

function imagesOfUnknownOrigin({ needs, stacks }: ImportedState): readonly string[] {
  if (needs.knowsImageOrigins) return [];
  return stacks.flatMap(pulledImages).filter((image) => !isUnpublished(image, needs.unpublishedImages));
}

function pulledImages(stack: ComposeSpec): readonly string[] {
  return modelOf(stack).services.flatMap(({ image, build }) =>
    build === null
      ? image
      : Array.from(build.dockerfile.matchAll(/^FROM\s+(?:--\S+\s+)*(\S+)/gim), ([, base = ""]) => base),
  );
}

function workloadGap({ kind, name, status, detail }: ReportedWorkload): RebuildGap | null {
  if (status !== "left") return null;
  switch (kind) {
    case "project":
    case "container":
      return { kind: "container", name, detail: kind === "project" ? "a Compose project" : detail };
    case "certificate":
      return { kind: "certificate", name, detail: "" };
    case "account":
      return { kind: "access", name: `account ${name}`, detail: "" };
    case "site":
      return { kind: "service", name, detail: "" };
    case "crontab":
      return { kind: "service", name: `crontab of ${name}`, detail: "" };
    case "updater":
      return null;
  }
}

const KINDS_OF_PATHS = [
  ["access", /^\/etc\/(ssh\/sshd_config|sudoers|fail2ban\/|ufw\/user6?\.rules|nftables\.conf|iptables\/|wireguard\/)/],
  ["source", /^\/etc\/(apt\/(sources\.list\.d|keyrings|trusted\.gpg\.d)|yum\.repos\.d)\//],
  [
    "service",
    /^\/etc\/((nginx|apache2|httpd|caddy|haproxy|php|mysql|postgresql|redis|docker|postfix|init\.d|cron\.\w+|logrotate\.d|sysctl\.d)\/|fstab$|exports$)/,
  ],
] as const;

function leftOutGap({ what, reason, detail }: OmittedMachineItem): RebuildGap | null {
  // certbot's files are listed as its certificates.
  if (reason === "failing" || what.startsWith("/etc/letsencrypt/")) return null;
  if (reason !== "local") return { kind: "file", name: what, detail: describeOmission(reason, detail) };
  if (!what.startsWith("/")) return { kind: "service", name: what, detail: "" };
  const [kind] = KINDS_OF_PATHS.find(([, pattern]) => pattern.test(what)) ?? ["other"];
  return { kind, name: what, detail: "" };
}

const OMISSIONS = {
  secret: "looks like a secret",
  private: "not world-readable, so it may hold a secret",
  unreadable: "larger than 256 KiB, or cannot be read",
  "no-dpkg": "neither dpkg nor dnf lists any that were installed on request",
  differs: "differs from its role, or changes by itself",
} as const;

function describeOmission(reason: keyof typeof OMISSIONS, detail: string): string {
  return detail === "" ? OMISSIONS[reason] : `${OMISSIONS[reason]} (${detail})`;
}
