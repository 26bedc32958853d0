import { parseJson } from "../../kit/parse-json.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import type { FoundContainer, Workloads } from "../../model/node/workloads.ts";
import script from "./workloads.sh";

export const WORKLOADS: ProbeQuery = { probe: { name: "workloads", script }, key: "all" };

/** Returns the workloads of a machine. Its containers are in the engine's order, the newest first. */
export function parseWorkloads(facts: Pick<NodeFacts, "probes">): Workloads {
  const lines = probeAnswerLines(WORKLOADS, facts);
  const valuesFor = (kind: string): readonly string[] => [
    ...new Set(lines.flatMap((line) => (line.startsWith(`${kind} `) ? line.slice(kind.length + 1) : []))),
  ];

  return {
    containers: valuesFor("engine").length > 0 ? null : valuesFor("container").flatMap(parseContainer),
    sites: valuesFor("site").map((line) => {
      const [names = "", ...path] = line.split(" ");
      return { path: path.join(" "), names: [...new Set(names.split(","))].filter((name) => !/^_?$/.test(name)) };
    }),
    certificates: valuesFor("certificate"),
    accounts: valuesFor("account"),
    crontabs: valuesFor("crontab").flatMap((line) => {
      const [, jobs, user = ""] = /^([1-9]\d*) (.+)$/.exec(line) ?? [];
      return jobs === undefined ? [] : { user, jobs: Number(jobs) };
    }),
  };
}

function parseContainer(line: string): readonly FoundContainer[] {
  const fields = parseJson(line);
  if (!Array.isArray(fields)) return [];

  const [
    name = "",
    image = "",
    status = "",
    exit,
    project,
    service = "",
    directory,
    files = "",
    variableFile = "",
    isOneOff,
  ] = fields.map((field) => String(field ?? ""));
  // `docker compose run` belongs to no service, and an image that Compose built passes only the first two labels on.
  if (isOneOff === "True" && status !== "running") return [];

  const origin =
    project && directory && isOneOff !== "True"
      ? { project, service, directory, files: files.split(","), variableFile }
      : null;
  return [{ name: name.replace(/^\//, ""), image, status, exitCode: Number(exit), origin }];
}
