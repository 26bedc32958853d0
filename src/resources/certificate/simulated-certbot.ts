import { sha256Hex } from "../../kit/digest.ts";
import { putDirectories, putLink } from "../../simulation/files/file-operations.ts";
import type { MemoryNode, OperationResult } from "../../simulation/memory-node.ts";
import { currentLink, servedDirectory } from "./certificate-spec.ts";

interface SimulatedCertificate {
  readonly id: string;
  /** Its names and settings, as the probe reports them. */
  readonly lines: readonly string[];
}

/** What a simulated node has of one certificate, apart from its links and its hook. */
interface SimulatedState {
  /** Every certificate that was issued under this name. */
  readonly issued: readonly SimulatedCertificate[];
  /** The id of the one that certbot renews. */
  readonly lineage: string | null;
  readonly isRenewalOff: boolean;
  readonly group: string;
  /** The copy that services still have, while their reload is due. */
  readonly loaded: string | null;
}

const NOTHING: SimulatedState = { issued: [], lineage: null, isRenewalOff: false, group: "root", loaded: null };

function stateOf(node: MemoryNode, name: string): SimulatedState {
  const stored = node.values.get(`certificate ${name}`);
  return stored === undefined ? NOTHING : JSON.parse(stored);
}

export function updateSimulated(node: MemoryNode, name: string, change: Partial<SimulatedState>): null {
  node.values.set(`certificate ${name}`, JSON.stringify({ ...stateOf(node, name), ...change }));
  return null;
}

function currentCopy(node: MemoryNode, name: string): string | null {
  const link = node.files.get(currentLink(name));
  return link?.type === "link" ? link.target : null;
}

/** Answers like `read-certificates.sh`. A simulated node has certbot, with its timer running. */
export function simulatedAnswer(node: MemoryNode, name: string): readonly string[] {
  const { issued, lineage, isRenewalOff, group, loaded } = stateOf(node, name);
  const copy = currentCopy(node, name);
  const linesOf = (id: string | null | undefined) => issued.find((certificate) => certificate.id === id)?.lines ?? [];
  const settings = [...linesOf(lineage), ...(isRenewalOff ? ["autorenew off"] : [])];
  const describe = (source: string, directory: string | null) =>
    linesOf(directory?.replace("issued-", "")).map((line) => `${source} ${line}`);

  return [
    "timer certbot.timer active enabled",
    ...(lineage === null ? [] : [`id ${lineage}`, ...settings.map((line) => `lineage ${line}`)]),
    ...(copy === null ? [] : [`copy ${copy}`, `key 640 0 ${group} ${group}`]),
    ...(copy === `issued-${lineage}` ? ["copied"] : describe("served", copy)),
    ...(loaded === null ? [] : ["reload-due", ...describe("loaded", loaded)]),
    `condition ${lineage === null ? "none" : "intact"}`,
  ];
}

/** Points `current` to the lineage's certificate, or to a placeholder if there is none. */
function serveSimulated(node: MemoryNode, name: string): void {
  const { lineage } = stateOf(node, name);
  putDirectories(node, servedDirectory(name));
  putLink(node, currentLink(name), lineage === null ? "placeholder" : `issued-${lineage}`);
}

/** Serves the lineage's certificate like `deploy-hook.sh`, up to the reload. */
export function deploySimulated(node: MemoryNode, name: string): void {
  updateSimulated(node, name, { loaded: stateOf(node, name).loaded ?? currentCopy(node, name) ?? "" });
  serveSimulated(node, name);
}

export function placeSimulated(node: MemoryNode, name: string): null {
  if (currentCopy(node, name) === null) serveSimulated(node, name);
  return null;
}

/**
 * Makes the lineage match, like `order.sh`. The node's result for `command` stands for the authority: on success, its
 * output is added to what the probe reports, such as `valid FROM TO`.
 */
export function obtainSimulated(
  node: MemoryNode,
  name: string,
  wanted: readonly string[],
  command: string,
): OperationResult {
  const { issued } = stateOf(node, name);
  const id = sha256Hex(wanted.toSorted().join("\n")).slice(0, 16);
  if (issued.some((certificate) => certificate.id === id)) return updateSimulated(node, name, { lineage: id });
  const { exitCode, output } = node.resultOf(command);
  if (exitCode !== 0) return { code: "order-failed", detail: output };
  return updateSimulated(node, name, { lineage: id, issued: [...issued, { id, lines: [...wanted, output] }] });
}
