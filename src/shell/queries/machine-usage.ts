import type { DiskUsage, MachineUsage } from "../../model/node/machine-usage.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { defineProbe } from "../../simulation/assumptions.ts";
import script from "./machine-usage.sh";

const probe = defineProbe({
  name: "machine-usage",
  script,
  simulate: (node) => node.values.get("machine-usage")?.split("\n") ?? [],
});

export const MACHINE_USAGE: ProbeQuery = { probe, key: "-" };

const DISK_LINE = /^disk .{1,300}? (\d{1,15}) +\d+ +-?\d+ +(\d{1,3})% +(\/.{0,300})$/;

export function readMachineUsage(facts: NodeFacts): MachineUsage {
  const lines = probeAnswerLines(MACHINE_USAGE, facts).slice(0, 100);
  const numberAfter = (word: string): number | null => {
    const digits = lines.find((line) => line.startsWith(word))?.match(/\d{1,15}/);
    return digits ? Number(digits[0]) : null;
  };

  const disks = new Map<string, DiskUsage>();
  for (const line of lines) {
    const [, kibibytes, percent, path] = DISK_LINE.exec(line) ?? [];
    if (path !== undefined) disks.set(path, { path, bytes: Number(kibibytes) * 1024, percent: Number(percent) });
  }

  const seconds = numberAfter("uptime");
  const total = numberAfter("MemTotal");
  const available = numberAfter("MemAvailable");
  return {
    uptimeMs: seconds === null ? null : seconds * 1000,
    memoryPercent: total && available !== null ? Math.round(100 * (1 - available / total)) : null,
    disks: [...disks.values()],
  };
}
