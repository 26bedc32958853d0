import { isWithin } from "../../../kit/paths.ts";
import { abbreviateList, plural } from "../../../kit/text.ts";
import { MAX_UNASKED_GIB } from "../../../model/data/unasked-storage.ts";
import type { ServiceModel } from "../../../resources/compose/project/stack-model.ts";
import type { WorkloadNote } from "../machine/reported-workloads.ts";
import type { BuildContext } from "./build-contexts.ts";
import { findKnownSecret, type MountObstacle, type Uncopied } from "./mounted-paths.ts";
import { MAX_DIRECTORY_ENTRIES } from "./node-files.ts";
import type { ProjectObstacle } from "./project-obstacle.ts";
import { listIncludedMounts, type ProposedStack } from "./proposed-stack.ts";
import { nameWithin, type ReadProject } from "./read-project.ts";
import { isRunning, type RunningProject } from "./running-project.ts";
import type { StackFindings } from "./stack-findings.ts";

const MAX_NAMES = 8;

export function listNames(names: readonly string[]): string {
  return abbreviateList(names, MAX_NAMES);
}

const WHY_LEFT: Readonly<Record<MountObstacle, string>> = {
  writable: "it may be data. Give the node a backup; to manage a file of settings, add it to source",
  outside: "it is outside the project. To manage it, declare it above the stack",
  "outside-data": `it may be data. Backups include it, but fail if it is a share or exceeds ${MAX_UNASKED_GIB} GiB. Under data, mark a disk of media as external, and anything else as include`,
  link: "it is or holds a link, which is not followed. To manage it, add the real files to source",
  missing: "it is empty or missing",
  private: "it is not world-readable, so it may hold a secret. To manage it, add it to source and templates",
  secret: "it seems to hold a secret. To manage it, add it to source and templates, with a secret_ref",
  certificate: "it holds a certificate, which something else may renew",
  "not-text": "it is not all text. To manage it, add it to source",
  "odd-name": "it has a name that cannot be committed",
  "too-large": `it exceeds 256 KiB in a file, 1 MiB or ${MAX_DIRECTORY_ENTRIES} entries. To manage it, add it to source or to the image`,
  limit: "it could not be read, or exceeds what one import reads. To manage it, add it to source",
};

const WHY_NOT_BUILT: Readonly<Record<MountObstacle, string>> = {
  writable: "holds a writable mount",
  outside: "is outside the project",
  "outside-data": "is outside the project",
  link: "is or holds a link",
  missing: "is missing, or lacks its Dockerfile",
  private: "has a file that is not world-readable",
  secret: "seems to hold a secret",
  certificate: "holds a certificate",
  "not-text": "is not all text",
  "odd-name": "has a name that cannot be committed",
  "too-large": `exceeds 256 KiB in a file, 1 MiB or ${MAX_DIRECTORY_ENTRIES} entries`,
  limit: "could not be read",
};

/** Returns why an image could not be built from a role. `secrets` are the values that must not be committed. */
export function findBuildObstacle(builds: readonly BuildContext[], secrets: readonly string[]): ProjectObstacle | null {
  for (const build of builds) {
    if ("reason" in build.files && build.hasImage) continue;
    const uncopied = "reason" in build.files ? build.files : findKnownSecret(build.files, secrets);
    if (uncopied === null) continue;
    return {
      reason: "build",
      detail: describeUnbuilt(build, uncopied),
      next: "Give the build a directory of its own in the project, or list what it does not need in .dockerignore. Then import again. Or write the role by hand; see rollcall manual compose",
    };
  }
  return null;
}

function describeUnbuilt({ service, path }: BuildContext, uncopied: Uncopied): string {
  return `the build context ${path} of ${service} ${WHY_NOT_BUILT[uncopied.reason]}${nameCause(uncopied, path)}`;
}

/** Names the file and the line that keep `top` from being copied, unless `top` says it all. */
function nameCause({ path, place }: Uncopied, top: string): string {
  const parts = [path === top ? [] : nameWithin(path, top), place ?? []].flat();
  return parts.length === 0 ? "" : ` (${parts.join(", ")})`;
}

/** Names everything that a new build of the project's images would lack. */
export function buildNotes({ builds }: ReadProject, supplied: readonly BuildContext[]): string[] {
  return builds.flatMap((build) => {
    const { service, path, files, omitted } = build;
    if (supplied.includes(build)) return `The next build of ${service} gets only the files that git tracks.`;
    if ("reason" in files) return `Not built, so a new machine needs its image: ${describeUnbuilt(build, files)}.`;
    const names = omitted.map((file) => nameWithin(file, path)).join(", ");
    return omitted.length === 0
      ? []
      : `The next build of ${service} does not get ${names}. If its Dockerfile reads none of that, nothing changes.`;
  });
}

export function summarizeStack({ directory, source, secrets, tracked }: ProposedStack): string {
  const copied = plural(source.size, "file");
  const files = tracked ? `${plural(tracked.files.size, "file")} in ${tracked.source}, ${copied} in the role` : copied;
  return `${directory}: ${files}, ${plural(secrets.size, "encrypted value")}`;
}

const SHARED = {
  data: "Review holds_data in the role of %. A failed update of a listed service is not rolled back.",
  health: "Uncomment health in the role of %. Until then, a release that runs but does not answer counts as applied.",
  healthcheck: "Add a healthcheck to the Compose file of %, so that a release must answer.",
};

const NOT_IN_BACKUP = "No backup has % until you include it under data, so a rebuilt machine would lack it.";

/** Describes what the owner of an imported project should know. `guessable` are the names of weak passwords. */
export function stackNotes(
  stack: ProposedStack,
  findings: StackFindings,
  guessable: readonly string[],
): WorkloadNote[] {
  const shown = (path: string): string =>
    nameWithin(path, stack.directory) === path ? path : `.${path.slice(stack.directory.length)}`;
  const note = (names: readonly string[], text: string): string[] =>
    names.length === 0 ? [] : [text.replace("%", () => listNames(names))];
  const writable = [...stack.left]
    .filter(([, { reason }]) => reason === "writable")
    .map(([path]) => nameWithin(path, stack.directory));

  const tracked = [...(stack.tracked?.files.keys() ?? [])];
  const included = listIncludedMounts(stack);
  const isTracked = (path: string): boolean => tracked.some((name) => isWithin(`${stack.directory}/${name}`, path));
  const staying = [...stack.left].filter(([path]) => included.includes(path) || !isTracked(path));
  const hasProposal = findings.unchecked.some(({ url }) => url !== null);

  return [
    ...note(
      stack.tracked?.omitted.includes(".env") ? [".env"] : [],
      "The tracked % does not give the node's values, so its edits are not deployed. Edit env in the role instead.",
    ),
    ...note(
      tracked.filter((name) => writable.some((mount) => isWithin(name, mount))),
      "A container can write to %. Its edits count as drift, and the next change of the role replaces them.",
    ),
    ...[...Map.groupBy(staying, ([, { reason }]) => reason)].flatMap(([reason, mounts]): WorkloadNote[] => {
      const names = mounts.map(([path, uncopied]) => shown(path) + nameCause(uncopied, path));
      const isWritten = reason === "writable" || reason === "outside-data";
      const isLost = (path: string): boolean =>
        !included.includes(path) && reason !== "missing" && (!isWritten || stack.unsaved.has(path));
      const lost = mounts.filter(([path]) => isLost(path)).map(([path]) => shown(path));
      const stays = note(names, `Stays on the node: %, because ${WHY_LEFT[reason]}.`);
      if (lost.length > 0) return stays.map((text) => `${text} ${note(lost, NOT_IN_BACKUP)}`);
      return reason === "outside-data" ? stays : stays.map((text) => ({ text, shared: null }));
    }),
    ...note(
      included.map(shown),
      "Git lacks %, so the role includes that in backups. A restore of the stack replaces it too.",
    ),
    ...note(
      findings.possibleWriters,
      "A failed update of % is not rolled back, because it may have migrated data. If it never does, remove it from holds_data in the role.",
    ).map((text) => ({ text, shared: SHARED.data })),
    ...note(
      stack.outer.filter(({ content }) => stack.tracked && typeof content === "string").map(({ path }) => path),
      "Copied into the role, because --sources lacks the node's version: %. Only the copy is deployed.",
    ),
    ...[...findings.reloads].map(([service, reload]) =>
      typeof reload === "string"
        ? `An edit of its files restarts ${service} without a validation, because ${reload}. See reload_with in rollcall manual docker-host`
        : { text: `An edit of its files is validated, and reloads ${service} without a restart.`, shared: null },
    ),
    ...note(
      findings.unchecked.map(({ service }) => service),
      hasProposal
        ? "Nothing checks that % answers. Uncomment health in the role."
        : "Nothing checks that % answers. Add a healthcheck to the Compose file.",
    ).map((text) => ({ text, shared: hasProposal ? SHARED.health : SHARED.healthcheck })),
    ...note(stack.oneshots, "Listed under oneshots, because it has ended: %.").map((text) => ({ text, shared: null })),
    ...note(
      [...new Set([...stack.rewritten.values()].flat())],
      "Written out in the files, because .env does not set it: %.",
    ),
    ...note(
      stack.exposed,
      "The mode of % lets every account of the node read its secrets. Unless a container needs that, write 0600 under modes in the role.",
    ),
    ...note(guessable, "Change the password in %: it equals a name that is committed as plain text."),
  ];
}

/** Returns why a takeover would change containers. `preview` is what Compose itself would replace, if it could tell. */
export function findDifferingContainers(
  { containers, directory }: RunningProject,
  services: readonly ServiceModel[],
  preview: readonly string[] | null,
): ProjectObstacle | null {
  const serviceOf = (container: string): string =>
    containers.find(({ name }) => name === container)?.origin?.service ?? container;
  const changed = new Set((preview ?? []).map(serviceOf));
  const stopped = new Set<string>();

  const unknown = new Set<string>();
  for (const container of containers) {
    const name = container.origin?.service ?? "";
    const service = services.find((candidate) => candidate.name === name);
    if (service === undefined && isRunning(container)) unknown.add(name);
    const hasEnded = service?.isJob === true && container.exitCode === 0;
    if (service !== undefined && container.status !== "running" && !hasEnded) stopped.add(name);
  }

  const findings = [
    ["Compose would create or replace", changed],
    ["not running", stopped],
    ["running, but not in the files", unknown],
  ] as const;
  const details = findings.flatMap(([what, names]) => (names.size === 0 ? [] : `${what}: ${listNames([...names])}`));

  const enforce = "Then write mode: enforce in the role.";
  if (details.length > 0) {
    const next = `Make the role say what should run, or run docker compose up -d in ${directory}. ${enforce}`;
    return { reason: "differs", detail: details.join("; "), next };
  }
  if (preview !== null) return null;

  const next = `See why docker compose up --dry-run fails in ${directory}; it needs Compose 2.18. ${enforce}`;
  return { reason: "not-compared", detail: "Compose could not compare the containers with their files", next };
}
