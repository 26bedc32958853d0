import type { NodeOs } from "../model/node/node.ts";
import type { RegistrationGate, StepFacts } from "./contract.ts";

/** Matches PowerShell cmdlets such as `Set-Content`, and the PowerShell executables. */
const POWERSHELL = /^(?:[A-Z][a-z]+-[A-Z]\w+|powershell(?:\.exe)?|pwsh)$/;

/** The programs that exist only on Linux or only on macOS. */
const ONLY_ON: Readonly<Record<"linux" | "macos", ReadonlySet<string>>> = {
  linux: new Set(
    "apt apt-get dpkg dnf yum rpm zypper pacman apk systemctl journalctl loginctl hostnamectl timedatectl useradd usermod groupadd ufw nft iptables update-grub update-initramfs".split(
      " ",
    ),
  ),
  macos: new Set("launchctl defaults dscl scutil softwareupdate networksetup systemsetup sw_vers plutil".split(" ")),
};

export const portability: RegistrationGate = {
  name: "portability",
  blocks: "A step that some target's operating system cannot run: PowerShell on Linux, `chmod` on Windows.",
  overrideFlag: "--allow-nonportable",
  check({ steps, targets }) {
    const systems = [...new Set(targets.map(({ os }) => os))].sort();
    return steps
      .filter(({ field, verdict }) => field !== "backup" && verdict !== "prose" && verdict !== "empty")
      .flatMap((step) =>
        systems.flatMap((os) => {
          const why = obstacle(step, os);
          if (why === null) return [];
          const nodes = targets.filter((target) => target.os === os).map(({ name }) => name);
          const named = nodes.length === 1 ? nodes[0] : `${nodes[0]} and ${nodes.length - 1} more`;
          const message = `${step.field} ${why}, and ${named} runs ${NAMES[os]}`;
          return [{ at: step.at, message, hint: "Make one parcel for each operating system." }];
        }),
      );
  },
};

const NAMES: Readonly<Record<NodeOs, string>> = { linux: "Linux", macos: "macOS", windows: "Windows" };

function obstacle({ shell, programs }: StepFacts, os: NodeOs): string | null {
  const cmdlet = programs.find((program) => POWERSHELL.test(program));
  const isPowerShell = shell === "powershell" || cmdlet !== undefined;
  if (os === "windows") return isPowerShell ? null : `is written for ${shell}`;
  if (isPowerShell) return cmdlet === undefined ? "is PowerShell" : `calls ${cmdlet}, which is PowerShell`;
  const other = os === "linux" ? "macos" : "linux";
  const foreign = programs.find((program) => ONLY_ON[other].has(program));
  return foreign === undefined ? null : `calls ${foreign}, which only ${NAMES[other]} has`;
}
