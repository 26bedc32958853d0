import {
  ADOPTION_NOTE,
  dataWarning,
  groupContainers,
  networkNote,
  plannedContainers,
} from "../../../model/node/planned-container.ts";
import { code, joinPhrases, list, nodeNames, type Phrase, phrase } from "../../../output/text/phrase.ts";
import { serviceNameOfItem } from "../../../plan/document/blast-radius.ts";
import { distinct, type Effect, effectsOf, groupAlike, nodesOf } from "./effects.ts";
import type { Notice } from "./notices.ts";
import type { ShownUnit } from "./shown-units.ts";

/** What happens to one stack on some nodes. */
export interface StackLine {
  readonly stack: string;
  /** Such as `app 1.4 → 1.5, proxy recreated`. */
  readonly changes: Phrase;
  /** Such as ` · db untouched`, or nothing. */
  readonly untouched: Phrase;
  readonly hasNewImage: boolean;
  readonly isInstall: boolean;
  readonly isClosed: boolean;
  readonly dataWarning: string | null;
  readonly networkNote: string | null;
  readonly nodes: readonly string[];
}

/** Describes the stacks whose containers change, with new images first. */
export function stackLines(units: readonly ShownUnit[]): readonly StackLine[] {
  const effects = units.flatMap((unit) => effectsOf(unit));
  const changing = effects.filter(({ item }) => item.verb !== "remove" && plannedContainers(item).length > 0);
  const alike = groupAlike(changing, ({ item }) => [
    item.resource,
    item.verb,
    groupContainers(plannedContainers(item)),
  ]);

  return alike.map((those) => {
    const { item } = those[0];
    const containers = plannedContainers(item).toSorted(
      (a, b) => Number(b.to !== undefined) - Number(a.to !== undefined),
    );
    const changes = groupContainers(containers).map(([names, what]) => phrase`${list(names.map(code))} ${what}`);
    const untouched = servicesLeftAlone(those).map(code);

    return {
      stack: serviceNameOfItem(item),
      changes: joinPhrases(changes, ", "),
      untouched: untouched.length === 0 ? [] : phrase` · ${list(untouched)} untouched`,
      hasNewImage: changesImage(item),
      isInstall: item.verb === "install",
      isClosed: item.params.closed === true,
      dataWarning: dataWarning(item),
      networkNote: networkNote(item),
      nodes: nodesOf(those),
    };
  });
}

/** Names the services of one stack that are certainly untouched on all nodes of these effects. */
export function servicesLeftAlone(effects: readonly [Effect, ...Effect[]]): readonly string[] {
  const prefix = `${serviceNameOfItem(effects[0].item)}/`;
  const stated = distinct(effects.map(({ unit }) => unit))
    .flatMap(({ statements }) => statements)
    .filter(
      ({ kind, subject, certainty }) => kind === "untouched" && certainty === "certain" && subject.startsWith(prefix),
    );

  const nodes = nodesOf(effects);
  return groupAlike(stated, ({ subject }) => subject).flatMap((those) => {
    const covered = new Set(nodesOf(those));
    return nodes.every((node) => covered.has(node)) ? those[0].subject.slice(prefix.length) : [];
  });
}

function changesImage(item: Effect["item"]): boolean {
  return plannedContainers(item).some(({ from, to }) => from !== undefined && to !== undefined);
}

export function stackNotices(line: StackLine): readonly Notice[] {
  const { stack, changes, untouched, nodes, isInstall, dataWarning, networkNote } = line;
  const remarks = [networkNote, isInstall ? ADOPTION_NOTE : null].filter((remark) => remark !== null);
  const note = remarks.length === 0 ? [] : phrase`; ${remarks.join("; ")}`;
  return [
    { label: "Containers", text: phrase`${stack} on ${nodeNames(nodes)}: ${changes}${untouched}${note}` },
    ...(dataWarning === null ? [] : [{ label: "Data", text: phrase`${stack}: ${dataWarning}` }]),
  ];
}
