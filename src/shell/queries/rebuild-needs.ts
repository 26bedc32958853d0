import { parseJson } from "../../kit/parse-json.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import type { FoundMount, FoundNetwork, RebuildNeeds } from "../../model/node/rebuild-needs.ts";
import script from "./rebuild-needs.sh";

export const REBUILD_NEEDS: ProbeQuery = { probe: { name: "rebuild", script }, key: "all" };

export function parseRebuildNeeds(facts: Pick<NodeFacts, "probes">): RebuildNeeds {
  const lines = probeAnswerLines(REBUILD_NEEDS, facts);
  const valuesFor = (kind: string): readonly string[] =>
    [...new Set(lines.flatMap((line) => (line.startsWith(`${kind} `) ? line.slice(kind.length + 1) : [])))].sort();
  return {
    mounts: valuesFor("mount").flatMap(parseMount),
    networks: valuesFor("network").flatMap(parseNetwork),
    unpublishedImages: valuesFor("unpublished"),
    knowsImageOrigins: valuesFor("store").length === 0,
    logins: valuesFor("login").map((address) => address.replace(/^https?:\/\/|\/.*/g, "")),
    updaters: valuesFor("updater"),
    programs: valuesFor("program"),
    databases: valuesFor("database"),
    writers: valuesFor("writer").flatMap((line) => {
      const [, unit, path] = /^([\w:.@-]+\.service) ((?:\/[\w@+-][\w.@+-]*){3,8})$/.exec(line) ?? [];
      return unit === undefined || path === undefined ? [] : { unit, path };
    }),
    checkouts: valuesFor("checkout"),
    directories: valuesFor("directory"),
    contents: valuesFor("content"),
    enginePackages: valuesFor("package").filter((name) => /^[a-z][a-z0-9.+-]+$/.test(name)),
    engineSources: valuesFor("source").filter((path) => /^(\/\w[\w.+-]*)+$/.test(path)),
    hasDockerSnap: valuesFor("snap").length > 0,
  };
}

function fieldsOf(line: string): readonly string[] {
  const fields = parseJson(line);
  return Array.isArray(fields) ? fields.map((field) => String(field ?? "")) : [];
}

function parseMount(line: string): readonly FoundMount[] {
  const [container = "", type, name = "", source = "", target = "", isWritable] = fieldsOf(line);
  if (type !== "bind" && type !== "volume") return [];
  const volume = type === "volume" ? name : null;
  return [{ container: container.replace(/^\//, ""), volume, source, target, isWritable: isWritable === "true" }];
}

function parseNetwork(line: string): readonly FoundNetwork[] {
  const [name, driver = "", isInternal, hasIpv6, project, ...subnets] = fieldsOf(line);
  if (name === undefined) return [];
  return [
    { name, driver, isInternal: isInternal === "true", hasIpv6: hasIpv6 === "true", project: project || null, subnets },
  ];
}
