import { addToGroup } from "../../kit/add-to-group.ts";
import type { PackageFact, PackageInstance } from "../../model/node/node-facts.ts";
import type { QueryBlock } from "../block.ts";
import { quote } from "../text.ts";
import rpmQuery from "./rpm-query.sh";

/**
 * Queries the state of packages with one `dpkg-query`, plus a search for providers if a name is unknown. Architectures
 * are filtered afterwards, because dpkg rejects `libc6:amd64` for a package of architecture `all`. The output is:
 *
 *     <name>|<want> <flag> <status>|<architecture>|<version>
 *     =<status>|<name>|<provides> (from the search for providers)
 */
export const packagesQueryBlock: QueryBlock<string, PackageFact> = {
  render(names) {
    const plain = [...new Set(names.map(nameOf))].map(quote);
    return `if ! command -v dpkg-query >/dev/null && command -v rpm >/dev/null; then
set -- ${plain.join(" ")}
${rpmQuery}else
rc_known=$(dpkg-query -W -f='\${Package}|\${Status}|\${Architecture}|\${Version}\\n' ${SENTINEL} ${plain.join(" ")} 2>/dev/null)
printf '%s\\n' "$rc_known"
rc_unknown=''
for rc_name in ${plain.join(" ")}; do
case "
$rc_known" in *"
$rc_name|"*)
rc_rest="
$rc_known"
rc_rest=\${rc_rest#*"
$rc_name|"}
case \${rc_rest%%"|"*} in *" not-installed") ;; *) continue ;; esac ;;
esac
rc_unknown="$rc_unknown -e $rc_name"
done
[ -z "$rc_unknown" ] || dpkg-query -W -f='=\${Status}|\${Package}|\${Provides}\\n' 2>/dev/null | grep -F $rc_unknown
fi`;
  },
  parse(section, names) {
    const { instances, providers, native } = read(section);
    // dpkg itself is always installed. If the output does not list it, the output is unreliable and yields no facts.
    if (native === undefined) return new Map();
    return new Map(
      names.map((name): [string, PackageFact] => {
        const plain = nameOf(name);
        return [name, { instances: instances.get(plain) ?? [], providedBy: providers.get(plain) ?? [] }];
      }),
    );
  },
};

/** A package that is always queried too, because it is always installed and reveals the node's native architecture. */
const SENTINEL = "dpkg";

interface Known {
  readonly instances: Map<string, PackageInstance[]>;
  readonly providers: Map<string, string[]>;
  readonly native: string | undefined;
}

function read(section: string): Known {
  const rows = section.split("\n").map((line) => line.split("|"));
  const native = rows.find(([name]) => name === SENTINEL)?.[2];
  const instances = new Map<string, PackageInstance[]>();

  const providers = new Map<string, string[]>();
  for (const [first = "", second = "", third = "", version] of rows) {
    if (first.startsWith("=")) {
      if (!first.endsWith(" installed")) continue;
      for (const name of provided(third)) addToGroup(providers, name, second);
    } else if (version !== undefined) {
      const [want = "", flag = "", status = ""] = second.split(" ");
      if (status === "not-installed") continue;

      addToGroup(instances, first, {
        architecture: third,
        native: third === native || third === "all",
        want,
        flag,
        status,
        version,
      });
    }
  }
  return { instances, providers, native };
}

/** Extracts the package names from a `Provides` field such as `mail-transport-agent, demo (= 1.0)`. */
function provided(field: string): string[] {
  return field.split(",").flatMap((entry) => entry.trim().split(/[\s(:]/)[0] || []);
}

function nameOf(name: string): string {
  return name.split(":")[0] ?? name;
}
