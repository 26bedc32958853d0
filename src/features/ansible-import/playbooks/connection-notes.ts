import { formatCommand } from "../../../model/next-step.ts";
import type { TemplateValueMap } from "../../../templates/jinja/value.ts";
import {
  connectionAdvice,
  isUsualConnectionValue,
  otherSshOptions,
  SSH_ARGUMENT_SETTINGS,
} from "../inventory/connection-settings.ts";
import type { ImportNote, SourcePlace } from "./findings.ts";
import { roleVariables } from "./fleet-variables.ts";
import type { Play } from "./plays.ts";
import type { AnsibleProject } from "./project.ts";

const SET_ADDRESS = `check the address of its nodes: ${formatCommand("node set", "NODE", "address=VALUE")}`;

/** Lists what ansible.cfg, the plays and the command line say about connections, and what no node gets from them. */
export function connectionNotes(
  project: AnsibleProject,
  plays: readonly Play[],
  extraVariables: TemplateValueMap,
): readonly ImportNote[] {
  const withNodes = plays.filter(({ hosts }) => hosts.length > 0);
  return [...ofSettings(project), ...withNodes.flatMap((play) => ofPlay(project, play, extraVariables))];
}

function noteAt({ file, line }: SourcePlace, what: string, instead: string): ImportNote {
  return { file, line, reason: `${what} is not imported`, instead };
}

function ofSettings(project: AnsibleProject): readonly ImportNote[] {
  return [...project.source.settings].flatMap(([name, value]) => {
    const advice = connectionAdvice(name);
    if (advice === undefined || value === "" || isUsualConnectionValue(name, value)) return [];

    // The nodes have got the jump host of SSH arguments from the inventory's import.
    const isForSsh = SSH_ARGUMENT_SETTINGS.some((setting) => setting === name);
    const omitted = isForSsh ? otherSshOptions(value).map((option) => `${option} in ${name}`) : [name];
    return omitted.map((what) => noteAt(project.placeOfSetting(name), what, advice));
  });
}

function ofPlay(project: AnsibleProject, play: Play, extraVariables: TemplateValueMap): readonly ImportNote[] {
  const keywords = Object.entries(play.written).filter(([key]) => /^(become_(method|exe)|connection)$/.test(key));
  const variables = Object.entries({
    ...roleVariables(project, play, "defaults"),
    ...play.variables,
    ...roleVariables(project, play, "vars"),
    ...extraVariables,
  }).filter(([name]) => name.startsWith("ansible_"));

  return [...keywords, ...variables].flatMap(([name, value]) => {
    const advice = /^ansible_(ssh_)?host$/.test(name) ? SET_ADDRESS : connectionAdvice(name);
    if (advice === undefined || isUsualConnectionValue(name, String(value))) return [];
    return noteAt(play, `${name} of this play`, advice);
  });
}
