import { isSecretName, mayNameSecret } from "../../../model/secret/secret-names.ts";
import { lookupsIn, textOf, withoutPlainText } from "../../../resources/ansible-role/analyze-role.ts";
import type { ImportNote } from "../playbooks/findings.ts";
import type { FleetVariables } from "../playbooks/fleet-variables.ts";
import type { BridgedRun } from "./bridged-run.ts";
import type { HostVariables } from "./bridged-variables.ts";
import { readCode } from "./read-code.ts";
import { namesIn } from "./section-variables.ts";
import type { SourcePlaces } from "./source-places.ts";
import type { CopiedFile } from "./withheld-secrets.ts";

/** Ansible copies these as they are, so their Jinja is for another program. */
const VERBATIM_FILE = /^[^/]+\/files\//;
const TEMPLATE_FILE = /\/templates\/|\.j2$/;
/** The names of filters, functions and keyword arguments. */
const NO_VARIABLE = /\|\s*\w+|\b\w+\s*(\(|=(?!=))/g;

/** Returns a note for each file, secret and library that a bridged role needs, and that the project does not have. */
export function missingInputs(
  role: string,
  { files, absent }: BridgedRun,
  hosts: readonly HostVariables[],
  places: SourcePlaces,
  fleet: FleetVariables,
): readonly ImportNote[] {
  const note = (name: string, what: string, instead: string): readonly ImportNote[] =>
    places
      .ofText(name)
      .slice(0, 1)
      .map((place) => ({ ...place, reason: `the bridged role ${role} reads ${what}`, instead }));

  const absentNames = absent.filter(({ from }) => !VERBATIM_FILE.test(from)).map(({ name }) => name);
  const rendered = files.filter(({ name }) => !VERBATIM_FILE.test(name));
  const code = readCode(rendered, hosts)
    .map((piece) => piece.code)
    .join("\n");
  const secrets = undefinedSecrets(code, rendered, hosts).filter((name) => !fleet.assignedNames.has(name));

  return [
    ...[...new Set(absentNames)].flatMap((name) =>
      note(
        name,
        `the file ${name}, which the project lacks`,
        "The role fails if it gets here. Add the file to the project, and import the role again.",
      ),
    ),
    ...secrets.flatMap((name) =>
      note(
        name,
        `${name}, which the project does not define in the clear`,
        `Add ${name}: { secret_ref: "age:NAME" } to the vars of its ansible_role, and set that secret.`,
      ),
    ),
    ...lookupsIn(code)
      .filter((name) => /^(community\.general\.)?(dig|dnstxt)$/.test(name))
      .flatMap((name) =>
        note(
          name,
          `DNS with the lookup ${name}, which needs dnspython on the node`,
          "Declare its package above the ansible_role, such as python3-dnspython on Debian.",
        ),
      ),
  ];
}

/** Returns the variables that are named like secrets, and that have neither a definition nor a fallback. */
function undefinedSecrets(
  code: string,
  files: readonly CopiedFile[],
  hosts: readonly HostVariables[],
): readonly string[] {
  const given = new Set(
    hosts.flatMap(({ inherited, vars, params }) => [...inherited, ...Object.keys({ ...vars, ...params })]),
  );
  const isGuarded = (name: string): boolean =>
    new RegExp(String.raw`\b${name}\b[\w.[\]"']*\s*(\|\s*(default|d)\b|is\s+(not\s+)?(un)?defined)`).test(code);

  return [...new Set(namesIn(withoutPlainText(code).replace(NO_VARIABLE, " ")))]
    .filter((name) => (isSecretName(name) || mayNameSecret(name)) && !name.startsWith("ansible_"))
    .filter((name) => !given.has(name) && !isGuarded(name) && !files.some((file) => mayDefine(file, name)));
}

function mayDefine(file: CopiedFile, name: string): boolean {
  const inJinja = String.raw`\{%[-+]?\s*((for|set)\s[\w\s,()]*?|(macro|call|with|import|from)\b[^%]*?)(?<!\bin\s.*)\b${name}\b`;
  // A key that passes on the variable of its own name is an argument of a module.
  const inYaml = String.raw`\b(register|loop_var|index_var):\s*["']?${name}\b|\b${name}["']?[:=](?!\W*\{\{\s*${name}\b)`;
  return new RegExp(TEMPLATE_FILE.test(file.name) ? inJinja : `${inJinja}|${inYaml}`).test(textOf(file));
}
