import { ACCOUNT_FILES } from "../../../model/node/accounts.ts";
import type { MachineSurvey } from "../../../model/node/machine-survey.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import { NO_QUERIES, type NodeQueries } from "../../../model/node/node-query.ts";
import { DAEMON_SETTINGS } from "./engine-resources.ts";
import { findMentionedPaths } from "./named-paths.ts";
import { ancestorsOf, serviceHomeDirectories } from "./proposed-role.ts";

/**
 * Returns the queries that collect the data for an imported role. `read` holds the machine's custom unit files, the
 * scripts that they start, and the {@link ACCOUNT_FILES}.
 */
export function machineQueries(
  survey: MachineSurvey,
  read: Pick<NodeFacts, "texts">,
  engineSources: readonly string[] = [],
): NodeQueries {
  const ofPackages = (survey.localFiles ?? []).filter(
    (path) =>
      path === DAEMON_SETTINGS || survey.packages.includes(/^\/etc\/([^/]+)\/[\w.@+/-]+$/.exec(path)?.[1] ?? ""),
  );
  const files = [
    ...new Set([
      ...survey.conffiles,
      ...ofPackages,
      ...engineSources,
      ...findMentionedPaths(read),
      ...survey.unitFiles,
    ]),
  ];
  const directories = [...new Set([...files.flatMap(ancestorsOf), ...serviceHomeDirectories(survey.unitFiles, read)])];

  return {
    ...NO_QUERIES,
    paths: [...files, ...directories].map((path) => ({ path, hash: false, entries: false })),
    texts: [...files, ...ACCOUNT_FILES],
    units: unitNames(survey, files).map((name) => ({ name, user: null })),
  };
}

/**
 * Returns the systemd units worth querying: custom units, units with drop-ins, and services named after a package or
 * config directory.
 */
function unitNames(survey: MachineSurvey, files: readonly string[]): readonly string[] {
  const own = survey.unitFiles.flatMap((path) => {
    const name = /^\/etc\/systemd\/system\/([^/]+?)(\.d\/.*)?$/.exec(path)?.[1] ?? "";
    return /@\.\w+$/.test(name) || !/^[\w:.\\@-]+\.(service|socket|timer|path|mount)$/.test(name) ? [] : name;
  });
  const directories = files.flatMap((path) => /^\/etc\/([\w@.-]+)\//.exec(path)?.[1] ?? []);
  const likely = [...survey.packages, ...directories].filter((name) => /^[\w.-]+$/.test(name) && name !== "systemd");
  return [...new Set([...own, ...likely.map((name) => `${name}.service`)])];
}
