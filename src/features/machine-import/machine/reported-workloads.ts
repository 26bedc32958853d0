import { plural } from "../../../kit/text.ts";
import { formatCommand } from "../../../model/next-step.ts";
import type { Workloads } from "../../../model/node/workloads.ts";
import { findRunningProjects, isRunning } from "../projects/running-project.ts";

/** Something that a machine runs for its users, and what an import did with it. */
export interface ReportedWorkload {
  readonly kind: "project" | "container" | "site" | "certificate" | "account" | "crontab" | "updater";
  readonly name: string;
  /** `observed` is imported into a role that changes nothing, and `managed` was declared before this import. */
  readonly status: "imported" | "shared" | "observed" | "managed" | "left";
  readonly role: string | null;
  /** A stable code for why a project is left or only observed. */
  readonly reason: string | null;
  readonly detail: string;
  readonly notes: readonly WorkloadNote[];
  /** The next step, or an empty string if there is none. */
  readonly next: string;
  /** The commands that vendor and release an application from another repository. */
  readonly commands?: readonly string[];
}

/** A sentence about one project. Text alone is for what few projects have. */
export type WorkloadNote =
  | string
  | {
      readonly text: string;
      /** The same for several projects, with `%` for their names. It is null if the note asks for no decision. */
      readonly shared: string | null;
    };

export function noteText(note: WorkloadNote): string {
  return typeof note === "string" ? note : note.text;
}

export interface MachineContext {
  readonly address: string;
  /** The account with which rollcall logs in. */
  readonly user: string;
  /** The cron files and units that pull images. */
  readonly updaters: readonly string[];
  /** The role of the node that declares a resource, by the resource's id. */
  readonly declared: ReadonlyMap<string, { readonly role: string; readonly status: "observed" | "managed" }>;
}

/** Lists a machine's workloads. `projects` are the results of `--stacks`. */
export function reportWorkloads(
  { containers, sites, certificates, accounts, crontabs }: Workloads,
  projects: readonly ReportedWorkload[],
  { address, user, updaters, declared }: MachineContext,
): readonly ReportedWorkload[] {
  const entry = (kind: ReportedWorkload["kind"], name: string, id: string, detail: string, next: string) => {
    const owner = declared.get(id);
    const outcome = owner === undefined ? { status: "left" as const, role: null, next } : { ...owner, next: "" };
    return { kind, name, reason: null, detail, notes: [], ...outcome };
  };

  const running = findRunningProjects(containers ?? []);
  const others = (containers ?? []).filter(
    (container) => !running.some((project) => project.containers.includes(container)),
  );

  return [
    ...(containers === null
      ? [
          entry(
            "project",
            "all",
            "",
            "the container engine does not answer",
            "Start it, and import again with --stacks.",
          ),
        ]
      : []),
    ...running.map(
      ({ name, directory }) =>
        projects.find((project) => project.name === name) ??
        entry("project", name, `compose:${name}`, directory, formatCommand("node import", address, "--stacks")),
    ),
    ...(containers ?? []).filter(isUpdater).map(({ name, image }) => entry("updater", name, "", image, NEXT.updater)),
    ...updaters.map((name) => entry("updater", name, "", "pulls images", NEXT.updater)),
    ...others.map(({ name, image, status }) => entry("container", name, "", `${image}, ${status}`, NEXT.container)),
    ...sites.map(({ path, names }) => entry("site", path, `file:${path}`, names.join(", "), NEXT.site)),
    ...certificates.map((path) => {
      const [, name] = /^\/etc\/letsencrypt\/live\/([^/]+)\//.exec(path) ?? [];
      return name === undefined
        ? entry("certificate", path, `file:${path}`, "", NEXT.ownCertificate)
        : entry("certificate", name, `certificate:${name}`, "from certbot", NEXT.certbot);
    }),
    ...accounts.map((name) =>
      entry("account", name, `user:${name}`, name === user ? "the login of this import" : "", NEXT.account),
    ),
    ...crontabs.map(({ user: name, jobs }) => entry("crontab", name, "", plural(jobs, "job"), NEXT.crontab)),
  ];
}

const UPDATER_IMAGE = /(^|\/)(watchtower|ouroboros|wud|whats-up-docker|shepherd|doco-cd|komodo-periphery)(:|@|$)/;

/** Returns whether a container runs a tool that replaces other containers. */
export function isUpdater(container: NonNullable<Workloads["containers"]>[number]): boolean {
  return isRunning(container) && UPDATER_IMAGE.test(container.image);
}

const NEXT = {
  updater:
    "Stop it for the imported projects, or it replaces their containers without a plan or a rollback; see rollcall manual image-updates",
  container: "To manage one, start it from a Compose file, and import again with --stacks.",
  site: "To manage one, declare its file with reloads; see rollcall manual https",
  certbot: "certbot keeps renewing it. To manage one, declare a certificate; see rollcall manual https",
  ownCertificate: "To manage one, declare it as a file, with its key as a secret; see rollcall manual https",
  account: "An import copies no keys or passwords. To manage one, declare a user; see rollcall manual access",
  crontab: "These jobs keep running. If you declare one as cron, delete its line with crontab -e, or it runs twice.",
} as const;
