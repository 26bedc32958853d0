import { roleManifestPath } from "../../../desired/layout.ts";
import { isList, isMap, type TemplateValue } from "../../../templates/jinja/value.ts";
import type { ImportNote } from "../playbooks/findings.ts";
import type { FleetVariables } from "../playbooks/fleet-variables.ts";
import type { PlayStep } from "../playbooks/steps.ts";
import { ansibleList, isAnsibleTrue, isSameJson } from "../playbooks/values.ts";
import type { HostVariables } from "./bridged-variables.ts";
import { notifiedTask } from "./foreign-handlers.ts";
import { becomesByDefault, type ImportedFleet, logsInAsRoot } from "./outside-values.ts";
import type { RoleOccurrence } from "./role-occurrence.ts";

const WITHOUT_ACCOUNT = /^(set_fact|debug|assert|fail|meta|include_vars)$/;
const NOTICE_PLACEHOLDER = /\{(host|uid)\}|%[A-Za-z]/;

/** Returns the ways in which a bridged role behaves differently than in its play, each at the first task concerned. */
export function differencesOf(occurrence: RoleOccurrence, context: ImportedFleet): readonly ImportNote[] {
  const { role, play, section } = occurrence;
  const steps = section.steps.filter(({ isForOtherSystems }) => !isForOtherSystems);
  const at = (matches: (step: PlayStep) => boolean, reason: string, instead: string): readonly ImportNote[] =>
    steps
      .filter(matches)
      .slice(0, 1)
      .map(({ task: { file, line } }) => ({ file, line, reason: `the bridged role ${role} ${reason}`, instead }));

  const becomes = becomesByDefault(play, context);
  const isRoot = logsInAsRoot(play, context);
  const lacksBecome = ({ keywords, task }: PlayStep): boolean =>
    !isAnsibleTrue(keywords.become ?? becomes) && !WITHOUT_ACCOUNT.test(task.module);

  const interpreters = [...context.fleet.definitions("ansible_python_interpreter", play)];
  const hasOwnPython = interpreters.some(
    (path) => !/^(auto\w*|\/usr\/bin\/(env )?python3?)$/.test(String(path ?? "auto")),
  );
  const notice = context.project.source.settings.get("ansible_managed") ?? "";

  return [
    ...at(
      (step) => !isRoot && lacksBecome(step),
      "runs this task as root, although it has no become",
      "Give it become: true and become_user if it must run as another account.",
    ),
    ...at(
      (step) => lacksBecome(step) && (step.keywords.become_user ?? "root") !== "root",
      "runs this task as its become_user, which Ansible ignored without become",
      "Remove become_user from the copy, unless you ran Ansible with --become.",
    ),
    ...at(
      ({ task }) => task.args.mode === "preserve" && !isAnsibleTrue(task.args.remote_src),
      "does not have the modes of its files, so preserve gives 0644, or 0755 for a script",
      "State the mode in the copy.",
    ),
    ...at(
      ({ task }) => task.module === "meta" && /^end_(host|play|batch)$/.test(String(task.args._raw)),
      "ends here, but the later roles of its play still run",
      "Give those roles the opposite condition.",
    ),
    ...at(
      () => hasOwnPython,
      "runs with the system's Python, and not with ansible_python_interpreter",
      "Install the libraries that its modules need as packages.",
    ),
    ...at(
      ({ task }) => task.module === "template" && NOTICE_PLACEHOLDER.test(notice),
      "gets ansible_managed with a placeholder, which ansible-core 2.19 and later write as it is",
      "Replace the placeholder with fixed text in the manifest, or each such file changes with the node's Ansible.",
    ),
    ...Object.keys(context.extraVariables).flatMap((name) =>
      at(
        ({ include, scopedVariables }) => include !== undefined && Object.hasOwn(scopedVariables, name),
        `lets the vars of an include override the extra variable ${name} here`,
        "Remove that variable from the include in the copy.",
      ),
    ),
    ...overriddenHandlers(occurrence),
  ];
}

/** Ansible runs the last handler of a name in the whole play, but a bridged role runs its own. */
function overriddenHandlers({ role, section, handlers }: RoleOccurrence): readonly ImportNote[] {
  const directories = new Set(section.steps.flatMap((step) => step.directories.slice(0, -1)));
  const isOwn = (step: PlayStep): boolean => directories.has(step.directories[0] ?? "");
  const effectOf = ({ task: { args, written } }: PlayStep): unknown => [Object.entries(args).sort(), written.when];
  const topics = new Set(section.steps.flatMap(({ keywords }) => ansibleList(keywords.notify)));

  return [...topics].flatMap((topic) => {
    const named = handlers.filter((step) => notifiedTask(step).name === topic);
    const own = named.findLast(isOwn);
    const last = named.at(-1);
    if (own === undefined || last === undefined || isSameJson(effectOf(own), effectOf(last))) return [];
    const { file, line } = notifiedTask(last);
    const reason = `the bridged role ${role} runs its own handler "${String(topic)}", where Ansible ran this one`;
    return { file, line, reason, instead: "Copy this handler into the role if it is the right one." };
  });
}

function hasNumberedKey(value: TemplateValue | undefined): boolean {
  if (isList(value)) return value.some(hasNumberedKey);
  return isMap(value) && Object.entries(value).some(([key, member]) => /^\d+$/.test(key) || hasNumberedKey(member));
}

/** Returns a note for each variable with numbers as keys, which the roster can only hold as text. */
export function numberedMaps(
  role: string,
  { inherited, vars, params }: HostVariables,
  fleet: FleetVariables,
): readonly ImportNote[] {
  const layers = [...fleet.hosts.values(), ...fleet.plays.values()];
  return [
    ...inherited.filter((name) => name !== "groups" && layers.some((layer) => hasNumberedKey(layer[name]))),
    ...Object.entries({ ...vars, ...params }).flatMap(([name, value]) => (hasNumberedKey(value) ? name : [])),
  ].map((name) => ({
    file: roleManifestPath(role),
    line: 1,
    reason: `the numbers that are keys in ${name} reach Ansible as text, in ascending order`,
    instead: "Check where the role looks up, compares or lists these keys.",
  }));
}
