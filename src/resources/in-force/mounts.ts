import type { ProbeQuery } from "../../model/node/probe.ts";
import type { DeclaredResource } from "../contract.ts";
import { listDeclaredMounts } from "../declared-mounts.ts";
import { declaredService } from "../declared-services.ts";
import type { FstabEntry } from "../edits/parse-fstab.ts";
import { resourceType } from "../known-types.ts";
import { escapeUnitPath } from "../unit-settings.ts";
import script from "./check-mounts.sh";
import type { Requirement } from "./requirement.ts";

const MOUNTS: ProbeQuery["probe"] = { name: "mounts", script };

/** The options that the kernel shows for every kind of file system, each with its opposite. */
const FLAGS = { ro: "rw", nosuid: "suid", nodev: "dev", noexec: "exec" };

/** Returns what the node must have mounted for a resource's lines of fstab, or for a mount unit. */
export function mountRequirements(resource: DeclaredResource): readonly Requirement[] {
  return listDeclaredMounts(resource)
    .filter(({ options }) => !options.includes("noauto"))
    .map(requirementOf);
}

function requirementOf(entry: FstabEntry): Requirement {
  const { point, options } = entry;
  const flags = Object.entries(FLAGS)
    .filter(([flag, opposite]) => options.lastIndexOf(flag) > options.lastIndexOf(opposite))
    .map(([flag]) => flag);

  // A source that is not compared stays out of the request, because an address may hold a password.
  const kind = kindOf(entry);
  const source = kind === "-" ? "-" : entry.source.replaceAll('"', "");
  return {
    query: { probe: MOUNTS, key: `${point} ${source} ${kind} ${flags.join(",") || "-"}` },
    describe: (answer) => describeFault(answer, { ...entry, source }),
    maySupply: ({ spec }) =>
      declaredService(spec) !== null || resourceType(spec.type).sideEffects?.mayCreateAnything === true,
  };
}

/** The kernel may name the root's device `/dev/root`, and other file systems rewrite their sources. */
function kindOf({ source, point, type, options }: FstabEntry): "swap" | "bind" | "device" | "-" {
  if (type === "swap") return "swap";
  if (options.includes("bind") || options.includes("rbind")) return "bind";
  const isDevice = /^(\/dev\/|[A-Z]+=)/.test(source) || type.startsWith("nfs");
  return isDevice && point !== "/" ? "device" : "-";
}

function describeFault(answer: string, { point, source }: FstabEntry): string {
  const [fault, ...words] = answer.split(" ");
  const unit = `${escapeUnitPath(point.replaceAll("\\040", " "))}.mount`;
  const again = `mount it again, as restarts: [${unit}] does`;

  switch (fault) {
    case "no-swap":
      return `${source} is not in use as swap; run swapon in a command`;
    case "absent":
      return `${point} is not mounted; declare { type: systemd_unit, name: ${unit}, state: started } below its line, or add noauto`;
    case "lacks":
      return `${point} is mounted without ${words[0]}; ${again.replace("restarts", "reloads")}`;
    case "other-source":
      return `${point} is not mounted from ${source}; ${again}`;
    default:
      return `${words.join(" ")} started before ${point} was mounted, and still uses the directory below it; restart its service`;
  }
}
