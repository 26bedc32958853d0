import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { CheckQuery } from "../../model/node/node-query.ts";
import { quote } from "../../shell/text.ts";
import type { UpgradeSpec } from "./upgrade-spec.ts";

/**
 * Returns the query that runs the profile's health checks in every check and audit. A failure is retried once, in case
 * the service is just starting.
 */
export function healthQueries({ profile, health }: UpgradeSpec): readonly CheckQuery[] {
  const commands = [health.application, health.sync].filter((command) => command !== null);
  if (commands.length === 0) return [];

  const run = `passes() {
  case $(timeout -k 1 10 sh -c "$1" </dev/null 2>/dev/null | tail -n 1) in ok | degraded | synced | syncing) ;; *) return 1 ;; esac
}
for check in ${commands.map(quote).join(" ")}; do
  passes "$check" || { sleep 2; passes "$check"; } || { echo unhealthy; break; }
done`;

  return [
    {
      key: `service-health:${profile}`,
      step: { run, shell: "sh", runAs: null, parcel: profile, node: "", payload: null },
    },
  ];
}

export function isServiceUnhealthy({ profile }: UpgradeSpec, { checks }: NodeFacts): boolean {
  const fact = checks.get(`service-health:${profile}`);
  return fact?.kind === "ran" && fact.output.endsWith("unhealthy");
}
