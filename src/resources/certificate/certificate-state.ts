import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { ProbeQuery } from "../../model/node/probe.ts";
import { probeAnswerLines } from "../../model/node/probe.ts";
import { defineProbe } from "../../simulation/assumptions.ts";
import COPIES from "./copies.sh";
import LINEAGE from "./lineage.sh";
import READ_CERTIFICATES from "./read-certificates.sh";
import { simulatedAnswer } from "./simulated-certbot.ts";

/** The names of certbot's timer on Debian, in EPEL and as a snap. */
export const RENEWAL_TIMERS = ["certbot.timer", "certbot-renew.timer", "snap.certbot.renew.timer"];

const TIMER_UNITS = RENEWAL_TIMERS.flatMap((timer) => [timer, timer.replace(/timer$/, "service")]);

const PROBE = defineProbe({
  name: "certificate",
  script: [COPIES, LINEAGE, `rc_my_timer_units='${TIMER_UNITS.join(" ")}'`, READ_CERTIFICATES].join("\n"),
  simulate: simulatedAnswer,
});

export function certificateQuery(name: string): ProbeQuery {
  return { probe: PROBE, key: name };
}

export interface RenewalTimer {
  /** Whether the service that it starts is masked. */
  readonly isMasked: boolean;
  readonly name: string;
  /** False if the service that it starts is masked. */
  readonly isActive: boolean;
  readonly isEnabled: boolean;
}

/** What a node has of one certificate. */
export interface CertificateState {
  /** certbot's own files, or null if they are missing or damaged. `lines` are its names and settings. */
  readonly lineage: { readonly id: string; readonly lines: readonly string[] } | null;
  readonly isDamaged: boolean;
  /** What services read, or null if they would find nothing. */
  readonly served: "placeholder" | "lineage" | "other" | null;
  /** The life of the issued certificate that services have, in seconds. After a failed reload, that is the earlier one. */
  readonly validity: readonly [from: number, to: number] | null;
  readonly keys: readonly { readonly isPrivate: boolean; readonly group: string; readonly gid: string }[];
  readonly isReloadDue: boolean;
  readonly timers: readonly RenewalTimer[];
  /** certbot's service, if its last run failed. */
  readonly failedService: string | null;
}

/** Returns null if the node did not answer completely. */
export function certificateState(name: string, facts: NodeFacts): CertificateState | null {
  const lines = probeAnswerLines(certificateQuery(name), facts);
  const [condition] = linesAfterPrefix("condition", lines);
  if (condition === undefined) return null;

  const [id] = linesAfterPrefix("id", lines);
  const [copy] = linesAfterPrefix("copy", lines);
  const issued = lines.includes("copied") ? "lineage" : "other";
  const served = copy === undefined ? null : copy === "placeholder" ? "placeholder" : issued;
  const [life = ""] = ["loaded", served === "lineage" ? "lineage" : "served"].flatMap((source) =>
    linesAfterPrefix(`${source} valid`, lines),
  );
  const [, from, to] = /^(\d{1,11}) (\d{1,11})$/.exec(life) ?? [];

  return {
    lineage: id === undefined || !/^[0-9a-f]{16}$/.test(id) ? null : { id, lines: linesAfterPrefix("lineage", lines) },
    isDamaged: condition === "damaged",
    served,
    validity: to === undefined ? null : [Number(from), Number(to)],
    keys: linesAfterPrefix("key", lines).map((line) => {
      const [mode, uid, group = "", gid = ""] = line.split(" ");
      return { isPrivate: mode === "640" && uid === "0", group, gid };
    }),
    isReloadDue: lines.includes("reload-due"),
    timers: linesAfterPrefix("timer", lines).map((line) => {
      const [timer = "", activity, enablement] = line.split(" ");
      const isMasked = lines.includes(`masked ${timer.replace(/timer$/, "service")}`);
      return {
        name: timer,
        isMasked,
        isActive: activity === "active" && !isMasked,
        isEnabled: enablement === "enabled",
      };
    }),
    failedService: linesAfterPrefix("failed", lines).find((unit) => TIMER_UNITS.includes(unit)) ?? null,
  };
}

/** Returns the rest of each line that starts with these words. */
export function linesAfterPrefix(words: string, lines: readonly string[]): readonly string[] {
  return lines.flatMap((line) => (line.startsWith(`${words} `) ? line.slice(words.length + 1) : []));
}

export function hasRunningTimer({ timers }: CertificateState): boolean {
  return timers.some(({ isActive, isEnabled }) => isActive && isEnabled);
}

export function isRenewalOff({ lineage }: CertificateState): boolean {
  return lineage?.lines.includes("autorenew off") === true;
}
