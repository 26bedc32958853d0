import { sha256Hex } from "../../kit/digest.ts";
import { unitValidationFile, VALIDATIONS_DIRECTORY } from "../../model/node/applied-validations.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { UnitName } from "../../model/node/node-query.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import { defineProbe } from "../../simulation/assumptions.ts";
import { defineOperation, restoreFile } from "../operations/contract.ts";
import { encodeBase64Lines, quote, quoteWords } from "../text.ts";

const READ = "read";

/** Answers `read`, and then `CHECKSUM FILE` for each kept command. A simulated node keeps none, and does not answer. */
export const KEPT_VALIDATIONS: ProbeQuery = {
  key: "all",
  probe: defineProbe({
    name: "validations",
    script: `rc_answer all ${READ}
for rc_my_file in "$rc_state"/${VALIDATIONS_DIRECTORY}/*; do
[ -f "$rc_my_file" ] || continue
rc_line=$(printf %s "$(cat -- "$rc_my_file")" | sha256sum)
rc_answer all "\${rc_line%% *} \${rc_my_file#"$rc_state"/}"
done`,
    simulate: () => [],
  }),
};

/** Returns the checksum of each file that the node has kept, or null if it was not asked. */
export function keptValidations(facts: NodeFacts): ReadonlyMap<string, string> | null {
  const [first, ...lines] = probeAnswerLines(KEPT_VALIDATIONS, facts);
  const entries = lines.map((line) => /^(\w{64}) (validate\/[^\s/]+,[^\s/]+)$/.exec(line) ?? []);
  return first === READ
    ? new Map(entries.flatMap(([, sum, file]) => (sum && file ? [[file, sum] as const] : [])))
    : null;
}

export function validationChecksum(command: string): string {
  return sha256Hex(command.replace(/\n+$/, ""));
}

export function hasKeptValidation(unit: UnitName, facts: NodeFacts, role?: string): boolean {
  const wanted = unitValidationFile(unit, role ?? "");
  return [...(keptValidations(facts)?.keys() ?? [])].some((file) => (role ? file === wanted : file.startsWith(wanted)));
}

/** Returns a command that runs what the node has kept for a unit, of one role or of all, and the declared one only if there is none. */
export function keptOrDeclared(unit: UnitName, declared: string, role?: string): string {
  return `status=''
for kept in ${quote(`${STATE_DIRECTORY}/${unitValidationFile(unit, role ?? "")}`)}${role ? "" : "*"}; do
[ -f "$kept" ] || continue
/bin/sh "$kept"
case $? in 0) status=\${status:-0} ;; 126 | 127) status=127 ;; *) exit 1 ;; esac
done
[ -z "$status" ] || exit "$status"
${declared}`;
}

/** A file with its new command, or with null if it is deleted. */
export interface ValidationEdit {
  readonly file: string;
  readonly command: string | null;
}

export const keepValidation = defineOperation<ValidationEdit>("keep-validation", {
  shell: ({ file, command }) =>
    `${command === null ? `rm -f -- "$rc_state"/${quote(file)}` : `rc_store ${quoteWords(file, command)}`} || rc_fail write-failed`,
  simulate: () => null,
  inverse: ({ file }) => [restoreFile(`${STATE_DIRECTORY}/${file}`)],
  flush: "itself",
});

/** This probe writes, for a visit that has no step. Each key is `BASE64 FILE`, or `- FILE` to delete one. */
const EDIT = defineProbe({
  name: "keepvalidations",
  script: `(
umask 077
mkdir -p -- "$rc_state/${VALIDATIONS_DIRECTORY}" && cd -- "$rc_state" || exit
for rc_my_key; do
case $rc_my_key in '- '*) rm -f -- "\${rc_my_key#* }"; continue ;; esac
printf %s "\${rc_my_key%% *}" | base64 -d >${VALIDATIONS_DIRECTORY}/.new && sync -- ${VALIDATIONS_DIRECTORY}/.new &&
mv -f -- ${VALIDATIONS_DIRECTORY}/.new "\${rc_my_key#* }"
done
)`,
  simulate: () => [],
});

export function keepValidationQuery({ file, command }: ValidationEdit): ProbeQuery {
  const encoded = command && encodeBase64Lines(new TextEncoder().encode(command)).replaceAll("\n", "");
  return { probe: EDIT, key: `${encoded || "-"} ${file}` };
}
