import type { MachineSurvey } from "../../model/node/machine-survey.ts";
import { latin1ToText } from "../text.ts";
import LOCAL_FILES from "./local-files.sh";
import RPM_SURVEY from "./rpm-survey.sh";

/**
 * A read-only script that lists a machine's local customizations as `KEY VALUE` lines. Edited conffiles are found
 * through dpkg's checksums, and deleted or obsolete conffiles are skipped.
 */
export const MACHINE_SURVEY_SCRIPT = `{ read -r rc_line </proc/sys/kernel/hostname; } 2>/dev/null && printf 'host %s\\n' "$rc_line"
while IFS= read -r rc_line; do
case $rc_line in ID=* | VERSION_ID=*) printf 'os %s\\n' "$rc_line" ;; esac
done 2>/dev/null </etc/os-release
for rc_file in /etc/systemd/system/* /etc/systemd/system/*.d/*.conf; do
[ ! -f "$rc_file" ] || [ -L "$rc_file" ] || printf 'unit %s\\n' "$rc_file"
done
if command -v apt-mark >/dev/null 2>&1; then
rc_manual=$(apt-mark -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= showmanual 2>/dev/null)
[ -z "$rc_manual" ] || dpkg-query -W -f='package \${db:Status-Status} \${Priority} \${Package}\\n' $rc_manual 2>/dev/null
dpkg-query -W -f='needs \${Pre-Depends}, \${Depends}\\n' 2>/dev/null
dpkg-query -W -f='\${Conffiles}\\n' | sed -n 's/^ \\(.*\\) \\([0-9a-f]\\{32\\}\\)$/\\2  \\1/p' |
md5sum -c --quiet 2>/dev/null | sed -n 's/^\\(.*\\): FAILED$/conffile \\1/p'
elif command -v dnf >/dev/null 2>&1; then
${RPM_SURVEY}fi
${LOCAL_FILES}`;

/** Matches the caches, backups, links and host identities in /etc that system tools maintain. */
const GENERATED =
  /^\/etc\/((alternatives|rc.\.d|pki\/ca-trust\/extracted|selinux\/targeted)\/|ssl\/certs\/(\w{8}\.\d|ca-certificates\.crt)$|systemd\/.*\.(wants|requires)\/|ssh\/ssh_host_|(ld\.so\.cache|machine-id|mtab|\.pwd\.lock|\.updated|\w+-)$)/;

/** The Debian priorities of packages that a base installation includes. */
const BASE = new Set(["required", "important", "standard"]);
/**
 * Matches packages that the installer marks as manually installed, but that belong to the hardware rather than the
 * workload.
 */
const HARDWARE_PACKAGES =
  /^(linux-(image|headers)-|grub-|shim-|efibootmgr|firmware-|task-|tasksel|installation-report|laptop-detect|os-prober|discover)/;
const RPM_HARDWARE_PACKAGES =
  /^(kernel(-core|-modules.*|-uek.*)?|(grub2|shim|dracut|langpacks)-.*|efibootmgr|.*-firmware)$/;

export function parseSurvey(section: string): MachineSurvey {
  const lines = latin1ToText(section).split("\n");
  const valuesFor = (key: string) =>
    lines.flatMap((line) => (line.startsWith(`${key} `) ? line.slice(key.length + 1) : []));
  const os = (key: string) =>
    valuesFor("os")
      .find((line) => line.startsWith(`${key}=`))
      ?.slice(key.length + 1)
      .replace(/^"(.*)"$/, "$1") ?? "";

  // Dependencies of other packages are omitted, even if they were installed manually.
  const needed = new Set(
    valuesFor("needs").flatMap((line) =>
      line.split(/[,|]/).flatMap((part) => /^ *([a-z0-9][a-z0-9+.-]+)/.exec(part)?.[1] ?? []),
    ),
  );

  const packages = valuesFor("package").flatMap((line) => {
    const [status, priority = "", name = ""] = line.split(" ");
    return status !== "installed" || BASE.has(priority) || HARDWARE_PACKAGES.test(name) || needed.has(name) ? [] : name;
  });
  packages.push(...valuesFor("rpm").filter((name) => !RPM_HARDWARE_PACKAGES.test(name)));

  const packaged = new Set([...valuesFor("packaged"), ...valuesFor("unit")]);
  return {
    hostname: valuesFor("host")[0] ?? "",
    release: { id: os("ID"), version: os("VERSION_ID") },
    packages: [...new Set(packages)].sort(),
    conffiles: [...new Set(valuesFor("conffile"))].sort(),
    localFiles: [
      ...valuesFor("etc").filter((path) => !packaged.has(path) && !GENERATED.test(path)),
      ...valuesFor("edited"),
    ].sort(),
    unitFiles: valuesFor("unit").sort(),
  };
}
