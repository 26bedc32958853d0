// The law of Exactness: what a plan states as certain happens, and no restart, reload, drain or removal goes unstated.
import type { PlanStatement } from "../../../src/model/document/plan-statement.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import type { SentSteps } from "./foresight.ts";

type Machines = ReadonlyMap<string, MemoryNode>;

/** What a machine shows of its services, containers and accounts, and which of `paths` it has. */
function readMachine(node: MemoryNode, paths: readonly string[]) {
  const active = [...node.runtime].filter(([, { activeState }]) => activeState === "active");
  const running = node.engine.containers.filter(({ isRunning }) => isRunning);
  return {
    starts: new Map([
      ...active.map(([unit, { invocation }]) => [unit, invocation]),
      ...running.map(({ stack, service, id, start }) => [`${stack}/${service}`, `${id} ${start}`]),
    ]),
    present: new Set([
      ...paths.filter((path) => node.files.get(path) !== undefined).map((path) => `file:${path}`),
      ...[...node.users.keys()].map((name) => `user:${name}`),
      ...node.engine.containers.flatMap(({ stack, service }) => [`compose:${stack}`, `${stack}/${service}`]),
    ]),
  };
}

export const readMachines = (machines: Machines, paths: readonly string[] = []) =>
  new Map([...machines].map(([name, node]) => [name, readMachine(node, paths)]));

type Readings = ReturnType<typeof readMachines>;

/** The files that a plan says it removes, so that `readMachines` can look for them. */
export const removedPaths = (statements: readonly PlanStatement[]) =>
  statements.flatMap(({ kind, subject }) => (kind === "removes" && /^file:(.*)/.exec(subject)?.[1]) || []);

/** Something that a node went through, in the words of a statement. */
export interface Event {
  readonly kind: PlanStatement["kind"] | "changes";
  readonly subject: string;
  readonly node: string;
}

/** Compares the machines before and after a run. They do not count reloads and drains, so those come from the requests. */
export function eventsOf(before: Readings, after: Readings, sent: readonly SentSteps[]): readonly Event[] {
  const seen = [...after].flatMap(([node, { starts, present }]) => {
    const earlier = before.get(node) ?? { starts: new Map(), present: new Set() };
    const ended = [...earlier.starts].filter(([service, start]) => starts.get(service) !== start);
    return [
      ...ended.map(([subject]) => ({ kind: starts.has(subject) ? "restarts" : "stops", subject, node })),
      ...[...earlier.present].filter((one) => !present.has(one)).map((subject) => ({ kind: "removes", subject, node })),
    ];
  });

  const requested = sent.flatMap(({ node, steps }) =>
    steps.flatMap(({ role, operations }) => {
      const [, direction, drained] = /^drain (in|out) (\S+)$/.exec(role) ?? [];
      if (direction !== undefined) return direction === "out" ? [{ kind: "drains", subject: "", node: drained }] : [];

      const reloads = operations.filter((operation) => operation.do === "reload-unit");
      // A move takes the containers down before the stack itself is removed.
      const stacks = operations.filter((operation) => operation.name === "remove-stack");
      const isChange = operations.some((operation) => CHANGES.has(operation.do));
      return [
        ...reloads.map(({ unit }) => ({ kind: "reloads", subject: unit.name, node })),
        ...stacks.map(({ input }) => ({ kind: "removes", subject: `compose:${input.name}`, node })),
        ...(isChange ? [{ kind: "changes", subject: role, node }] : []),
      ];
    }),
  );
  return [...seen, ...requested];
}

const CHANGES = new Set(["write-file", "remove-file", "set-account", "remove-account", "restart-unit", "run-step"]);

/** A stack stands for its services. */
function concerns({ subject }: PlanStatement, event: Event): boolean {
  return subject === event.subject || event.subject.startsWith(`${subject.replace(/^compose:/, "")}/`);
}

function confirms(statement: PlanStatement, event: Event): boolean {
  if (statement.kind === "drains") return event.kind === "drains";
  // A removal stops what it removes.
  const isRemoval = statement.kind === "removes" || statement.kind === "removes-service";
  const kinds = isRemoval ? ["removes", "stops"] : [statement.kind];
  const subject = statement.subject.replace(/^systemd_unit:/, "");
  return kinds.includes(event.kind) && concerns({ ...statement, subject }, event);
}

const CHECKED = ["restarts", "reloads", "stops", "drains", "removes", "removes-service"];

/** Returns the certain statements that the events contradict. */
export function overstated(statements: readonly PlanStatement[], events: readonly Event[]): string[] {
  return statements
    .filter(({ certainty }) => certainty === "certain")
    .flatMap((statement) =>
      statement.nodes.flatMap((node) => {
        const { kind, subject, unit } = statement;
        const own = events.filter((event) => event.node === node);
        const said = `the plan says that ${unit} ${kind} ${subject} on ${node}`;
        if (kind === "untouched") {
          const found = own.find((event) => event.subject === (subject || unit.replace(/^role:/, "")));
          return found === undefined ? [] : `${said}, but the run ${found.kind} it`;
        }

        const isVisible = kind !== "removes" || /^(file|user|compose):/.test(subject);
        const isMissing = CHECKED.includes(kind) && isVisible && !own.some((event) => confirms(statement, event));
        return isMissing ? `${said}, but the run does not` : [];
      }),
    );
}

/** Returns the events that no statement announces, whether as certain or as possible. */
export function understated(statements: readonly PlanStatement[], events: readonly Event[]): string[] {
  return events.flatMap((event) => {
    const own = statements.filter(({ nodes }) => nodes.includes(event.node));
    const isUnknown = own.some(({ kind, certainty }) => kind === "untouched" && certainty === "possible");
    const isStated = event.kind === "changes" || isUnknown || own.some((statement) => confirms(statement, event));
    return isStated ? [] : `the run ${event.kind} ${event.subject} on ${event.node}, and the plan does not say so`;
  });
}
