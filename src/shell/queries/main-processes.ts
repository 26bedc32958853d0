import { parseJson } from "../../kit/parse-json.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type Probe, type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { decodeTarget } from "../../model/node/stack-facts.ts";
import script from "./main-processes.sh";

/** What a running container's main process is. */
export interface MainProcess {
  /** Whether Docker checks its health, also by a test of its image. */
  readonly hasHealthCheck: boolean;
  /** The paths in the container at which it can write to a volume, also one that its image declares. */
  readonly volumes: readonly string[];
  /** The name of the proxy that it runs. For any other program, this and the following fields are empty. */
  readonly program: string;
  /** The first two words of the command that Docker started. */
  readonly launcher: readonly string[];
  readonly directory: string;
  readonly words: readonly string[];
}

const PROBE: Probe = { name: "mainprocess", script };

export function mainProcessQuery(container: string): ProbeQuery {
  return { probe: PROBE, key: container };
}

export function parseMainProcess(container: string, facts: Pick<NodeFacts, "probes">): MainProcess {
  const lines = probeAnswerLines(mainProcessQuery(container), facts);
  const read = (key: string): string => lines.find((line) => line.startsWith(`${key} `))?.slice(key.length + 1) ?? "";

  const launcher = parseJson(read("launcher"));
  return {
    hasHealthCheck: read("health") === "yes",
    volumes: read("volumes")
      .split(",")
      .filter((word) => word !== "")
      .map(decodeTarget),
    program: read("program"),
    launcher: Array.isArray(launcher) ? launcher.map(String) : [],
    directory: read("directory"),
    words: read("arguments")
      .split("\t")
      .filter((word) => word !== ""),
  };
}
