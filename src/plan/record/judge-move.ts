import type { DesiredState } from "../../desired/desired-state.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { CommitCode } from "../../model/code-history.ts";
import { buildHashOf } from "../../model/node/image-build.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { COMMANDS, type CodePart, codePart, type Writer } from "../../model/node/release-record.ts";
import { resourceType } from "../../resources/index.ts";
import { nodeIn } from "../../units/assignment-in.ts";
import { assignmentsOf } from "../../units/index.ts";
import type { ResourcePair } from "../rollback/changed-resources.ts";
import { hasOtherRelease, releaseOn } from "./release-on.ts";
import { canConvert, codeOfResource, codeOfRole, convertAlike, partsFor, withoutParts } from "./role-code.ts";
import { commitOfWriter, listWriters, type RecordedFleet, type RoleCode } from "./writers.ts";

/** Giving a node a release of a role. */
export interface Move extends RoleCode {
  /**
   * A `rollout` brings what main declares. The others bring an earlier commit: `repair` and `install` unasked, `return` for
   * `rollback` or `revert`, and `restore` together with the data of its stacks.
   */
  readonly purpose: "rollout" | "repair" | "install" | "return" | "restore";
  /** The generation of the commit that is applied. */
  readonly generation: number;
  /** The release's digest on this node, if it has been rendered. */
  readonly digest?: string;
}

export interface Judgment {
  /** A move that is `warned` goes ahead, because a merge has asked for it. */
  readonly verdict: "allowed" | "warned" | "needs-flag" | "refused";
  readonly objections: readonly Objection[];
}

export interface Objection {
  /** A stack, or {@link COMMANDS}. It is null if the objection concerns the whole role. */
  readonly data: string | null;
  /** A sentence without the node's name. */
  readonly text: string;
  /** Set if it follows from two declarations, and not from a record. */
  readonly pair?: ResourcePair;
}

/** Decides whether a release may start on a node's data. It is below that data if it may be older than what wrote it. */
export function judgeMove(move: Move, fleet: RecordedFleet, facts?: NodeFacts): Judgment {
  const { node, unit, purpose, digest } = move;
  const unrecorded = purpose === "repair" ? findOtherImages(move, facts) : [];
  if (unrecorded.length > 0) return { verdict: "refused", objections: unrecorded };

  const record = releaseOn(node, unit, fleet.observedState, facts);
  const runsAlready = record.extent === "whole" && record.present !== null && record.present.digest === digest;
  if (runsAlready) return ALLOWED;

  const conflicts = listConflicts(move, fleet, facts).filter((conflict) => isBelow(move, conflict, fleet.state));
  const objections = conflicts.map(describeConflict);
  if (purpose === "repair" && hasOtherRelease(record, digest)) objections.push(OTHER_RELEASE);
  if (objections.length === 0) return ALLOWED;

  if (purpose === "repair" || purpose === "install") return { verdict: "refused", objections };
  const isMerged =
    purpose === "rollout" && conflicts.every((conflict) => hasMergeChangedCode(move, conflict, fleet.state));
  return { verdict: isMerged ? "warned" : "needs-flag", objections };
}

/**
 * Judges the moves of one `rollback`. `crossed` pairs the target's resources with those of every release that is undone. That also
 * finds the steps that have no writer, such as the upgrade of a package.
 */
export function judgeCrossing(
  moves: readonly Move[],
  crossed: readonly ResourcePair[],
  fleet: RecordedFleet,
): readonly Objection[] {
  const declared = crossed.flatMap((pair): Objection | [] => {
    const { id, earlier, later, isChanged } = pair;
    const why = later && resourceType(later.spec.type).rollback?.whyIrreversible(later.spec, earlier?.spec, isChanged);
    return why ? { data: codeOfResource(later)?.data ?? null, text: `${id} ${why}`, pair } : [];
  });

  const recorded = moves.flatMap((move) => judgeMove(move, fleet).objections);
  return [...declared, ...recorded.filter(({ data }) => !declared.some((known) => known.data === data))];
}

const ALLOWED: Judgment = { verdict: "allowed", objections: [] };
const OTHER_RELEASE: Objection = { data: null, text: "another release has stayed there" };

/**
 * A stack's own record may show an image that its role's record lacks. Built images are left out, because one build can have
 * several names.
 */
function findOtherImages({ code }: Move, facts: NodeFacts | undefined): readonly Objection[] {
  return [...(facts?.stacks?.records ?? [])].flatMap(([stack, { services }]) => {
    const data = `compose:${stack}`;
    const replaced = partsFor(data, code).filter(({ kind, name, hash }) => {
      const image = kind === "image" ? services.get(name)?.image : undefined;
      return image !== undefined && buildHashOf(image) === null && codePart(kind, name, image).hash !== hash;
    });
    return replaced.map(({ name }) => ({
      data,
      text: `another image of ${name} may have converted the data of ${data}`,
    }));
  });
}

/** A writer whose code a move replaces. */
interface Conflict {
  readonly writer: Writer;
  readonly replaced: readonly CodePart[];
}

/** Lists the writers whose code differs from that of a move, in either direction. */
export function listConflicts(move: Move, fleet: RecordedFleet, facts?: NodeFacts): readonly Conflict[] {
  const hasCode = move.code.some(({ parts }) => parts.some(canConvert));
  // A restore compares its stacks with their snapshots.
  const keepsItsData = ({ code }: Writer): boolean => move.purpose !== "restore" || code?.data === COMMANDS;

  return listWriters(move, fleet, facts)
    .filter(keepsItsData)
    .map((writer) => ({ writer, replaced: findReplacedParts(move, writer, fleet.state) }))
    .filter(({ writer, replaced }) => (writer.code === null ? hasCode : replaced.length > 0));
}

function findReplacedParts(move: Move, writer: Writer, state: DesiredState): readonly CodePart[] {
  if (writer.code === null) return [];
  const { data, parts } = writer.code;
  const wanted = partsFor(data, move.code);
  if (data !== COMMANDS && wanted.length === 0) return [];

  // The recorded code contains the peers of its time, so a difference may be theirs alone.
  const withTodaysPeers = commitOfWriter(writer, state)?.byNode.get(move.node);
  if (withTodaysPeers && convertAlike(partsFor(data, withTodaysPeers), wanted)) return [];

  // Main may have said since that a service holds data.
  const converting = partsFor(data, withTodaysPeers ?? []).filter(({ kind }) => kind === "image");
  const mayConvert = (part: CodePart): boolean => canConvert(part) || converting.some(({ name }) => name === part.name);
  const dropped = withoutParts(parts, wanted).filter(mayConvert);
  if (data === COMMANDS) return dropped.length === 0 ? [] : withoutParts(dropped, commandsOfOtherRoles(move, state));

  // Nothing reads the data of a service that is only removed, whereas the result of a job remains.
  const hasOtherCode = withoutParts(wanted, parts).length > 0;
  return dropped.filter(({ kind }) => kind === "step" || hasOtherCode);
}

function commandsOfOtherRoles({ node: name, unit }: Move, state: DesiredState): readonly CodePart[] {
  const node = nodeIn(state, name);
  const others = node === undefined ? [] : assignmentsOf(node, state).filter((role) => role.unit !== unit);
  return partsFor(COMMANDS, others.flatMap(codeOfRole));
}

/** Only code that main first declared after the writer's is a step forward. */
function isBelow(move: Move, { writer }: Conflict, state: DesiredState): boolean {
  const since = generationOnMain(writer, state);
  if (since === null || move.generation < since) return true;

  // With written counters, an earlier commit can have the writer's generation.
  const isOfEarlierCommit = move.purpose !== "rollout" && move.saved === undefined;
  if (isOfEarlierCommit && move.generation === since) return true;
  if (writer.code === null) return false;

  const { data, parts } = writer.code;
  const wanted = partsFor(data, move.code);
  const added = withoutParts(wanted, parts).filter(canConvert);
  const hadIt = (earlier: readonly CodePart[]): boolean =>
    convertAlike(earlier, wanted) || withoutParts(added, earlier).length < added.length;

  const commits = earlierCommits(move, state);
  const position = commits.findIndex(({ commit }) => commit === writer.commit);
  return commits
    .filter(({ generation }, index) => generation < since || index < position)
    .some((commit) => hadIt(partsAt(commit, move, data)));
}

/** Returns the generation with which a writer's code reached main, or null if it never has. */
function generationOnMain(writer: Writer, state: DesiredState): number | null {
  const declared = commitOfWriter(writer, state);
  return declared === null ? null : (declared ?? writer).generation;
}

/** Returns whether a merge since the writer's visit has chosen all the code that takes the place of the writer's. */
function hasMergeChangedCode(move: Move, { writer, replaced }: Conflict, state: DesiredState): boolean {
  const since = generationOnMain(writer, state);
  if (since !== null) return move.generation >= since || commitOfWriter(writer, state) !== undefined;

  // Main never had the writer, so the move is compared with what main had at its visit.
  const before = state.codeHistories
    ?.get(move.unit)
    ?.earlier.findLast(({ generation }) => generation <= writer.generation);
  if (before === undefined) return false;
  if (writer.code === null)
    return move.code.some(({ data, parts }) => !convertAlike(partsAt(before, move, data), parts));

  const earlier = partsAt(before, move, writer.code.data);
  const wanted = partsFor(writer.code.data, move.code);
  const changed = [...withoutParts(earlier, wanted), ...withoutParts(wanted, earlier)];
  const isNewRole = !before.byNode.has(move.node);
  return isNewRole || replaced.every((part) => changed.some((other) => isSamePlace(part, other)));
}

/** A job has two parts under one name: its image, and the step that runs it. */
function isSamePlace(part: CodePart, other: CodePart): boolean {
  return part.name === other.name && (part.kind === "step") === (other.kind === "step");
}

function earlierCommits({ unit, node }: Move, { codeHistories }: DesiredState): readonly CommitCode[] {
  return (codeHistories?.get(unit)?.earlier ?? []).filter(({ byNode }) => byNode.has(node));
}

function partsAt({ byNode }: CommitCode, { node }: Move, data: string): readonly CodePart[] {
  return partsFor(data, byNode.get(node) ?? []);
}

function describeConflict({ writer: { code, commit }, replaced }: Conflict): Objection {
  const origin = commit === null ? "an unmerged change" : `commit ${commit.slice(0, 12)}`;
  if (code === null) return { data: null, text: `${origin} may have converted its data` };

  const { data } = code;
  const names = abbreviateList([...new Set(replaced.map(({ name }) => name))]);
  const subject = data === COMMANDS ? "data" : `the data of ${data}`;
  return { data, text: `${names} of ${origin} may have converted ${subject}` };
}

export function describeObjections({ objections }: Pick<Judgment, "objections">): string {
  return [...new Set(objections.map(({ text }) => text))].join("; ");
}
