import type { NodeOs } from "../model/node/node.ts";
import type { RegistrationGate, StepFacts } from "./contract.ts";

/** Matches PowerShell cmdlets such as `Set-Content`, and the PowerShell executables. */
const POWERSHELL = /^(?:[A-Z][a-z]+-[A-Z]\w+|powershell(?:\.exe)?|pwsh)$/;

/** Matches the programs of Windows, which a POSIX shell parses like any others. */
const WINDOWS_PROGRAM =
  /^(?:winget|choco|scoop|reg|regedit|msiexec|netsh|schtasks|wmic|dism|icacls|setx|.+\.(?:exe|bat|cmd|msi))$/i;

/** Options that only the GNU or only the BSD version of a program has, by the system that lacks them. */
const MISSING_OPTIONS: Readonly<Record<"linux" | "macos", readonly (readonly [string, RegExp])[]>> = {
  linux: [
    ["sed -i ''", /\bsed\s+(?:-\w+\s+)*-[a-zA-Z]*i\s+(?:''|"")/],
    ["date -v", /\bdate\s+(?:-\w+\s+)*-v/],
  ],
  macos: [
    ["sed -i without a suffix", /\bsed\s+(?:-\w+\s+)*(?:-[a-zA-Z]*i\s+(?!\s|''|""|['"]?\.\w)|--in-place)/],
    ["stat -c", /\bstat\s+(?:-\w+\s+)*(?:-[a-zA-Z]*c|--format|--printf)/],
    ["date -d", /\bdate\s+(?:-\w+\s+)*(?:-d|--date)/],
    ["grep -P", /\bgrep\s+(?:-\w+\s+)*-[a-zA-Z]*P/],
  ],
};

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

function obstacle({ shell, programs, text }: StepFacts, os: NodeOs): string | null {
  const cmdlet = programs.find((program) => POWERSHELL.test(program));
  const isPowerShell = shell === "powershell" || cmdlet !== undefined;
  if (os === "windows") return isPowerShell ? null : `is written for ${shell}`;
  if (isPowerShell) return cmdlet === undefined ? "is PowerShell" : `calls ${cmdlet}, which is PowerShell`;

  const windows = programs.find((program) => WINDOWS_PROGRAM.test(program));
  if (windows !== undefined) return `calls ${windows}, which only Windows has`;

  const [option] =
    MISSING_OPTIONS[os].find(([name, form]) => programs.includes(name.split(" ")[0] ?? "") && form.test(text)) ?? [];
  if (option !== undefined) return `uses ${option}, which ${NAMES[os]} does not support`;

  const other = os === "linux" ? "macos" : "linux";
  const foreign = programs.find((program) => ONLY_ON[other].has(program));
  return foreign === undefined ? null : `calls ${foreign}, which only ${NAMES[other]} has`;
}
