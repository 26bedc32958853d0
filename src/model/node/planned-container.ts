import { buildHashOf } from "./image-build.ts";
import type { CallerReload, Switch } from "./stack-change.ts";

/** What happens to the containers of one service of a stack. Reports and plans have these as `params.containers`. */
export interface PlannedContainer {
  readonly service: string;
  /** `run` is for a job, and `adopt` for containers that rollcall did not create. */
  readonly action:
    | "create"
    | "recreate"
    | "adopt"
    | "scale"
    | "run"
    | "restart"
    | "reload"
    | "start"
    | "stop"
    | "remove";
  readonly reason: string;
  /** The image before and after. They are equal if only a pull may bring a new one. */
  readonly from?: string;
  readonly to?: string;
  /** Set if a temporary container serves its ports meanwhile. */
  readonly start_first?: true;
  /** Set if it also serves the containers that call the service by its name. */
  readonly callers?: NonNullable<Switch["callers"]>;
  /** Without a switch, the proxies that are reloaded after its start, because its address may change. */
  readonly reloads?: readonly CallerReload[];
  /** The proxies whose own reload follows later, and which a rollback therefore has to reload. */
  readonly reloads_in_rollback?: readonly CallerReload[];
  /** Why a service may lose requests in spite of `start_first`, or after its start. */
  readonly interruption?: string;
  /** What may go wrong if a takeover replaces its containers, which only the node's Compose knows. */
  readonly if_replaced?: string;
  /** For `scale`, the number of containers before and after. */
  readonly replicas?: readonly [from: number, to: number];
  /** For `reload`, the commands that run in its containers. */
  readonly validate?: string;
  readonly run?: string;
  /** For `reload`, set if it mounts a single file. Only a restart shows it such a file that was replaced on the node. */
  readonly may_restart?: true;
  /** Set if the node builds its new image, unless it has done so before. */
  readonly dockerfile?: string;
}

interface Change {
  readonly verb: string;
  readonly params: Readonly<Record<string, unknown>>;
}

/** Returns the containers that a finding or a planned item changes. */
export function plannedContainers({ params: { containers } }: Pick<Change, "params">): readonly PlannedContainer[] {
  return Array.isArray(containers) ? containers.filter((container) => typeof container?.service === "string") : [];
}

/** Returns the services whose containers a change removes from a stack that stays. */
export function removedServices(change: Change): readonly string[] {
  const removed = plannedContainers(change).filter(({ action }) => action === "remove");
  return change.verb === "remove" ? [] : removed.map(({ service }) => service);
}

export function untouchedServices({ params: { untouched } }: Pick<Change, "params">): readonly string[] {
  return Array.isArray(untouched) ? untouched.map(String) : [];
}

/** Shows the words of a command in a container as they were written: as text for its shell, or as a list. */
export function commandText(words: readonly string[]): string {
  const [program, option, text, ...more] = words;
  const isShellText = program === "sh" && option === "-c" && text !== undefined && more.length === 0;
  return isShellText ? text : JSON.stringify(words);
}

interface PlannedCommand {
  readonly step: "validate" | "apply";
  readonly text: string;
  readonly as: string;
}

/** Returns the commands that a change runs in containers. */
export function containerCommands(change: Pick<Change, "params">): readonly PlannedCommand[] {
  const commands: PlannedCommand[] = [];
  for (const { service, validate, run, dockerfile, callers, reloads = [] } of plannedContainers(change)) {
    const as = `the container ${service}`;
    if (dockerfile !== undefined) commands.push({ step: "apply", text: dockerfile, as: `the build of ${service}` });
    if (validate !== undefined) commands.push({ step: "validate", text: validate, as });
    if (run !== undefined) commands.push({ step: "apply", text: run, as });

    for (const reload of callers?.reloads ?? reloads) {
      const proxy = `${reload.stack}/${reload.service}`;
      commands.push({ step: "apply", text: commandText(reload.run), as: `the container ${proxy}` });
    }
  }
  return commands;
}

/**
 * Says which external networks a change creates, and what else it means for other services, or returns null.
 * A plan cannot know whether someone else has created a network.
 */
export function networkNote({ params: { networks, followers, notes: stated } }: Pick<Change, "params">): string | null {
  const notes = Array.isArray(stated) ? stated.map(String) : [];
  if (Array.isArray(networks)) notes.push(`creates the network ${networks.join(" and ")} if it is missing`);
  if (Array.isArray(followers)) notes.push(`interrupts ${followers.join(" and ")}, which must join its network again`);
  return notes.length === 0 ? null : notes.join("; ");
}

/** Returns the warning about what a change or its rollback does to a service that holds data, or null. */
export function dataWarning({ params: { data_warning } }: Pick<Change, "params">): string | null {
  return typeof data_warning === "string" ? data_warning : null;
}

/** Returns that warning if it concerns something that only the node shows, so that the plan may not have had it. */
export function nodeDataWarning(change: Pick<Change, "params">): string | null {
  return change.params.warns_in_result === true ? dataWarning(change) : null;
}

export const ADOPTION_NOTE =
  "a project of this name that already runs is taken over, and keeps its unchanged containers, modes and owners";

const PAST_TENSE: Readonly<Record<PlannedContainer["action"], string>> = {
  create: "created",
  recreate: "recreated",
  adopt: "taken over",
  scale: "scaled",
  run: "runs",
  restart: "restarted",
  reload: "reloaded",
  start: "started",
  stop: "stopped",
  remove: "removed",
};

/** Says what happens to a container without naming it, as in `1.4 → 1.5` or `restarted`. */
function describeContainerChange(container: PlannedContainer): string {
  const what = withInterruption(describeAction(container), container);
  const { if_replaced, may_restart } = container;
  if (may_restart) return `${what} (restarted only if someone has replaced a mounted file by hand)`;
  return if_replaced === undefined ? what : `${what} (if that replaces a container, ${if_replaced})`;
}

/** Adds whether a service under `start_first` is interrupted to the description of its change. */
export function withInterruption(what: string, { interruption, start_first }: PlannedContainer): string {
  if (interruption !== undefined) return `${what} with an interruption, because ${interruption}`;
  return start_first ? `${what} without interruption` : what;
}

function describeAction({ action, reason, from, to, replicas }: PlannedContainer): string {
  if (reason === "leftover") return "takes over from its temporary container";
  if (reason === "proxy-not-reloaded") return "keeps running, and its proxy is reloaded";
  if (replicas !== undefined) return `${PAST_TENSE[action]} from ${replicas[0]} to ${replicas[1]}`;
  if (to === undefined) return PAST_TENSE[action];
  if (buildHashOf(to) !== null) return `${PAST_TENSE[action]} from the build ${buildHashOf(to)}`;
  if (from === undefined) return `${PAST_TENSE[action]} from ${to}`;
  if (from === to) return `${PAST_TENSE[action]} with the newest ${to}`;

  const [oldName, oldVersion] = splitImage(from);
  const [name, version] = splitImage(to);
  const versions = oldName === name ? `${oldVersion} → ${version}` : `${from} → ${to}`;
  return action === "run" ? `${versions} runs` : versions;
}

/** Splits an image into its repository and a short form of its tag and digest. */
function splitImage(image: string): readonly [name: string, version: string] {
  const [, name = image, tag, digest] = /^(.*?)(?::([\w.-]+))?(?:@sha256:(\w{12})\w*)?$/.exec(image) ?? [];
  return [name, digest === undefined ? (tag ?? "latest") : `${tag ?? ""}@${digest}`];
}

/** Groups the containers to which the same happens. */
export function groupContainers(
  containers: readonly PlannedContainer[],
): readonly (readonly [names: string[], what: string])[] {
  const groups = [...Map.groupBy(containers, describeContainerChange)];
  return groups.map(([what, group]) => [group.map(({ service }) => service), what]);
}

/** Describes the change of a stack in one line. */
export function describeContainers(change: Change): string {
  const untouched = untouchedServices(change);
  const parts = [
    ...groupContainers(plannedContainers(change)).map(([names, what]) => `${names.join(", ")} ${what}`),
    untouched.length > 0 ? `${untouched.join(", ")} untouched` : null,
    networkNote(change),
    change.verb === "install" ? ADOPTION_NOTE : null,
    change.verb === "remove" && plannedContainers(change).length === 0 ? "its containers removed" : null,
    change.verb === "remove" ? "its volumes stay" : null,
    dataWarning(change),
  ];
  return parts.filter((part) => part !== null).join("; ");
}
