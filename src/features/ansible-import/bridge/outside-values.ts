import { inventoryReads } from "../../../resources/ansible-role/role-problems.ts";
import type { TemplateValueMap } from "../../../templates/jinja/value.ts";
import type { FleetVariables } from "../playbooks/fleet-variables.ts";
import { remoteUser } from "../playbooks/logins.ts";
import type { Play } from "../playbooks/plays.ts";
import type { AnsibleProject } from "../playbooks/project.ts";
import { isAnsibleTrue } from "../playbooks/values.ts";
import { hasSecretReference } from "./bridged-files.ts";
import { type BridgeObstacle, obstacleAt, type Resolution } from "./obstacles.ts";
import type { ReadCode } from "./read-code.ts";
import type { RoleOccurrence } from "./role-occurrence.ts";
import type { SourcePlaces } from "./source-places.ts";

export interface ImportedFleet {
  readonly project: AnsibleProject;
  readonly fleet: FleetVariables;
  readonly extraVariables: TemplateValueMap;
}

const CONTROLLER_VALUE =
  /\b(inventory_dir|inventory_file|(ansible_)?play_hosts\w*|ansible_play_(batch|name)|(ansible_(play_|dependent_)?)?role_names|ansible_config_file|ansible_inventory_sources)\b/;
const ENV_LOOKUP = /\b(?:lookup|query|q)\s*\(\s*["'](?:ansible\.builtin\.)?env["'](?:\s*,\s*["'](\w+)["'])?/g;
const HAS_FALLBACK = /\b(default|d|ternary)\(|\bdefault\s*=|\b(if|or)\b/;
/** A node has these too, so their fallback would not apply, and neither would it on the controller. */
const SET_FOR_EVERYONE = /^(USER|USERNAME|LOGNAME|HOME|PWD|PATH|SHELL|LANG|SUDO_\w+|SSH_\w+)$/;
/** Ansible tests a path on the controller. The role's own files are on the node too. */
const PATH_TEST = /\bis\s+(not\s+)?(exists|file|directory)\b(?<!role_path.*)(?!.*role_path)/;
const LOGIN_VARIABLE = /\bSUDO_(USER|UID|GID)\b/;
const ACCOUNT_FACT = /\bansible_(facts\W+)?(user_(id|uid|gid|dir|shell|gecos)|env\W+(HOME|USER|LOGNAME))\b/;

/** Something that Jinja reads and that a node would answer differently. `text` is how it is written. */
interface OutsideValue {
  readonly text: string;
  readonly reason: string;
  readonly instead: string;
  readonly entry?: Resolution;
}

/** Lists the Jinja that reads the controller, the login or other hosts, where the node would answer differently. */
export function outsideValues(
  pieces: readonly ReadCode[],
  { play }: RoleOccurrence,
  places: SourcePlaces,
  context: ImportedFleet,
): readonly BridgeObstacle[] {
  const isRoot = runsAsRoot(play, context);
  const inCode = pieces.flatMap((piece) => {
    const { code } = piece;
    const found = [
      ...ofController(code),
      ...ofEnvironment(code),
      ...ofLogin(code, isRoot),
      ...ofOtherHosts(code, context.fleet),
    ];
    return found.flatMap((value) => placed(value, piece, places));
  });

  const user = [...context.fleet.definitions("ansible_become_user", play)]
    .map((user) => user ?? (play.written.become_user ? undefined : context.project.source.settings.get("become_user")))
    .find((user) => user !== undefined && user !== "root");
  const reason = "the inventory or ansible.cfg sets the become_user of this play";
  return user === undefined
    ? inCode
    : [...inCode, obstacleAt(play, reason, "Set become_user in the play, and import again.")];
}

function placed(
  { text, reason, instead, entry }: OutsideValue,
  { code, variable, files }: ReadCode,
  places: SourcePlaces,
): readonly BridgeObstacle[] {
  if (variable === null)
    return places
      .ofText(text, files)
      .map((place) => ({ ...obstacleAt(place, `it ${reason}`, instead), entry: entry ?? null }));

  const place = places.ofVariable(variable, code, files);
  const advice = entry === undefined ? `${instead} Or give the whole variable a fixed value with this flag.` : instead;
  const obstacle = obstacleAt(place, `the variable ${variable} ${reason}`, advice);
  return [{ ...obstacle, entry: entry ?? { key: "--extra-vars", value: `${variable}=VALUE` } }];
}

function distinctMatches(code: string, pattern: RegExp): readonly string[] {
  return [...new Set(code.match(new RegExp(pattern, `${pattern.flags}g`)))];
}

const USE_VARIABLE = "Put the value into a variable or a secret, and import again.";

function ofController(code: string): readonly OutsideValue[] {
  const found = (pattern: RegExp, what?: string): readonly OutsideValue[] =>
    distinctMatches(code, pattern).map((text) => ({
      text,
      reason: `reads ${what ?? text}, which belongs to the controller`,
      instead: USE_VARIABLE,
    }));
  return [...found(CONTROLLER_VALUE), ...found(PATH_TEST, "the state of a path")];
}

/** If the role provides for a variable that is not set, the node's environment may do. That is for its owner to say. */
function ofEnvironment(code: string): readonly OutsideValue[] {
  return [...code.matchAll(ENV_LOOKUP)].map(({ 0: text, 1: name, index }): OutsideValue => {
    const reason = `reads ${name ?? "a variable"} with the lookup env, which belongs to the controller`;
    const line = code.slice(code.lastIndexOf("\n", index) + 1).replace(/\n.*/s, "");
    if (name === undefined || !HAS_FALLBACK.test(line) || SET_FOR_EVERYONE.test(name))
      return { text, reason, instead: USE_VARIABLE };

    const instead = `With this entry it reads the node's environment, and gets its fallback. Accept it only if you never set ${name}.`;
    return { text, reason, instead, entry: { key: "allow.lookups", value: "env" } };
  });
}

function ofLogin(code: string, isRoot: boolean): readonly OutsideValue[] {
  return [...distinctMatches(code, LOGIN_VARIABLE), ...(isRoot ? [] : distinctMatches(code, ACCOUNT_FACT))].map(
    (text) => ({
      text,
      reason: `reads ${text.replace(/\W+/g, ".")}, which would describe root instead of Ansible's account`,
      instead: "Name the account in a variable, and import again.",
    }),
  );
}

export function logsInAsRoot(play: Play, { project, fleet }: ImportedFleet): boolean {
  return [...fleet.definitions("ansible_user", play)].every((user) => (user ?? remoteUser(project, play)) === "root");
}

/** Returns whether the inventory or ansible.cfg turns on `become` for a play. */
export function becomesByDefault(play: Play, { project, fleet }: ImportedFleet): boolean {
  return (
    isAnsibleTrue(project.source.settings.get("become")) ||
    [...fleet.definitions("ansible_become", play)].every(isAnsibleTrue)
  );
}

/** Returns whether Ansible gathers the play's facts as root. A role without a play is assumed to. */
function runsAsRoot(play: Play, context: ImportedFleet): boolean {
  const { become, become_user: user = "root" } = play.written;
  const becomes = isAnsibleTrue(become ?? becomesByDefault(play, context));
  return play.pattern === "" || (becomes ? user === "root" : logsInAsRoot(play, context));
}

const SUBSCRIPT = String.raw`\[(?:[^[\]]|\[(?:[^[\]]|\[[^[\]]*\])*\])*\]`;
/** Captures the keys after `hostvars[HOST]`, or the last argument of `extract(hostvars, KEYS)`. */
const HOST_KEYS = new RegExp(
  String.raw`\bhostvars(?!\[inventory_hostname\])(?:(?:${SUBSCRIPT}|\.\w+)((?:${SUBSCRIPT}|\.\w+)+)|\s*,([^)]*))`,
  "g",
);
const KNOWN_OF_OTHERS = /^ansible_((ssh_)?(host|user|port)|hostname|fqdn|default_ipv[46](\.address)?|facts)$/;

/** Returns the facts, results and secrets of other hosts that Jinja reads, and that the roster cannot supply. */
function ofOtherHosts(code: string, fleet: FleetVariables): readonly OutsideValue[] {
  if (!inventoryReads(code).hostvars) return [];

  return [...code.matchAll(HOST_KEYS)]
    .map(([text, keys, extracted]) => {
      const written = [...(keys ?? extracted ?? "").matchAll(/[."'](\w+)/g)].map(([, key = ""]) => key);
      const [first = "", second] =
        written[0] === "ansible_facts" ? [`ansible_${written[1] ?? "facts"}`, written[2]] : written;
      const isAddress = /^ansible_default_ipv[46]$/.test(first) && second !== undefined;
      return { text, name: isAddress ? `${first}.${second}` : first };
    })
    .filter(({ name }) =>
      fleet.names.has(name)
        ? [...fleet.hosts.values()].some((variables) => hasSecretReference(variables[name]))
        : fleet.assignedNames.has(name) || (name.startsWith("ansible_") && !KNOWN_OF_OTHERS.test(name)),
    )
    .map(({ text, name }) => ({
      text,
      reason: `reads ${name} from hostvars, which has only the addresses and plain variables of other nodes`,
      instead: `Set ${name} in the inventory as a plain variable, and import again.`,
    }));
}
