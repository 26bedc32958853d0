import type { NodeFacts, PathFact } from "../../../model/node/node-facts.ts";
import { NO_QUERIES, type NodeQueries } from "../../../model/node/node-query.ts";
import { absolutePath } from "../../../model/scalar.ts";

/** A single fact that can be queried from nodes. Only built-in readers are used, so no user-supplied code runs. */
export interface FactQuery {
  readonly queries: NodeQueries;
  /** Formats the fact as a short string. Equal states must give equal strings, because answers are grouped by it. */
  read(facts: NodeFacts): string;
}

/**
 * Parses a query such as `package:openssl`, `service:ssh.service` or `file:/etc/hosts`. Returns undefined for anything
 * else.
 */
export function parseFactQuery(written: string): FactQuery | undefined {
  const [, kind, name = ""] = /^(package|service|file):(\S.*)$/s.exec(written) ?? [];
  if (kind === "package") return packageFact(name);
  if (kind === "service") return serviceFact(name.includes(".") ? name : `${name}.service`);
  return kind === "file" && absolutePath.safeParse(name).success ? fileFact(name) : undefined;
}

function packageFact(name: string): FactQuery {
  return {
    queries: { ...NO_QUERIES, packages: [name] },
    read({ packages }) {
      const { instances = [], providedBy = [] } = packages.get(name) ?? {};
      const installed = instances.filter(({ status }) => status === "installed");
      if (installed.length > 0)
        return installed.map(({ version, want }) => `${version}${want === "hold" ? " (held)" : ""}`).join(", ");
      return providedBy.length === 0 ? "not installed" : `provided by ${providedBy.join(", ")}`;
    },
  };
}

function serviceFact(name: string): FactQuery {
  return {
    queries: { ...NO_QUERIES, units: [{ name, user: null }] },
    read({ units }) {
      const unit = units.get(name);
      if (unit === undefined || !unit.reachable) return "unknown: systemd did not answer";
      if (unit.loadState === "not-found") return "no such service";
      return [`${unit.activeState} (${unit.subState})`, unit.unitFileState].filter((part) => part !== "").join(", ");
    },
  };
}

function fileFact(path: string): FactQuery {
  return {
    queries: { ...NO_QUERIES, paths: [{ path, hash: true, entries: false }] },
    read: ({ paths }) => describePath(paths.get(path)),
  };
}

function describePath(fact: PathFact | undefined): string {
  const found = fact?.found ?? null;
  if (found === null) return "not there";
  const what = found.type === "file" ? `sha256 ${found.sha256 ?? "unreadable"}` : found.type;
  const target = found.target === null ? "" : ` to ${found.target}`;
  return `${what}${target}, ${found.mode} ${found.owner}:${found.group}`;
}
