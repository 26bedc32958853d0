import type { DesiredState } from "../../desired/desired-state.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { type CommitCode, placementKey } from "../../model/code-history.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { COMMANDS, type Code, type CodePart, type Writer } from "../../model/node/release-record.ts";
import { parseUnit } from "../../model/unit.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import { type RecordedState, releaseOn } from "./release-on.ts";
import { canConvert, codeOfRole, partsFor } from "./role-code.ts";

export interface RecordedFleet {
  readonly state: DesiredState;
  readonly observedState: RecordedState;
}

/** A role on a node, with the code of the release that it is to get. */
export interface RoleCode {
  readonly node: string;
  readonly unit: string;
  readonly code: readonly Code[];
  /** The writers of a snapshot on which the code is to start. They count in place of those of the node. */
  readonly saved?: readonly Writer[];
}

/** Lists the writers of a role's data, including data that it takes over from other roles of the node. */
export function listWriters(
  { node, unit, code, saved }: RoleCode,
  fleet: RecordedFleet,
  facts?: NodeFacts,
): readonly Writer[] {
  if (saved !== undefined) return saved.flatMap((writer) => withCode(writer, node, fleet.state));

  const writersOf = (role: string): readonly Writer[] =>
    releaseOn(node, role, fleet.observedState, facts).writers.flatMap((writer) => withCode(writer, node, fleet.state));

  const markers = code.length === 0 ? [] : (fleet.observedState.states.get(node)?.markers ?? []);
  const isInstalled = markers.some((marker) => marker.unit === unit && marker.result !== "released");
  const own = writersOf(unit);
  const added = code.filter(({ data }) => !isInstalled || !own.some((writer) => writer.code?.data === data));

  const others = markers
    .map((marker) => marker.unit)
    .filter((other) => other !== unit && parseUnit(other)?.kind === "role");
  const inherited = added.flatMap((wanted) =>
    others.flatMap((other) =>
      selectInherited(writersOf(other), wanted, codeOfRole(assignmentIn(fleet.state, other, node))),
    ),
  );
  return [...new Map([...inherited, ...own].map((writer) => [stableJson(writer), writer])).values()];
}

/** A stack has one name on its node. Two roles can each have a command with the same id, so that must have left its role. */
function selectInherited(writers: readonly Writer[], wanted: Code, remaining: readonly Code[]): readonly Writer[] {
  const ofData = writers.filter(({ code }) => code?.data === wanted.data);
  if (wanted.data !== COMMANDS) return ofData;

  const isAmong = ({ name }: CodePart, parts: readonly CodePart[]): boolean => parts.some((part) => part.name === name);
  const hasMoved = (part: CodePart): boolean =>
    isAmong(part, wanted.parts) && !isAmong(part, partsFor(COMMANDS, remaining));
  return ofData
    .map((writer) => ({ ...writer, code: { data: COMMANDS, parts: writer.code?.parts.filter(hasMoved) ?? [] } }))
    .filter(({ code }) => code.parts.length > 0);
}

/** Gives a writer its commit on main, and its code if only the logs tell of it, as far as these have been read. */
function withCode(recorded: Writer, node: string, state: DesiredState): readonly Writer[] {
  const placed = state.codeHistories?.get(recorded.unit)?.placed?.get(placementKey(node, recorded));
  const writer =
    placed === undefined ? recorded : { ...recorded, commit: placed.commit, generation: placed.generation };

  const declared = writer.code === null ? commitOfWriter(writer, state) : undefined;
  if (!declared) return [writer];

  const converting = (declared.byNode.get(node) ?? []).filter(({ parts }) => parts.some(canConvert));
  return converting.map((code) => ({ ...writer, generation: declared.generation, code }));
}

/** Returns null if main's history lacks a writer's commit, and undefined if nobody has looked. */
export function commitOfWriter(
  { unit, commit }: Writer,
  { codeHistories }: DesiredState,
): CommitCode | null | undefined {
  return commit === null ? null : codeHistories?.get(unit)?.writers.get(commit);
}
