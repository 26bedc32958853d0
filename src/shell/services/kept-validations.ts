import { sha256Hex } from "../../kit/digest.ts";
import { VALIDATIONS_DIRECTORY } from "../../model/node/applied-validations.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import { defineProbe } from "../../simulation/assumptions.ts";
import { encodeBase64Lines, quote } from "../text.ts";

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
  const entries = lines.map((line) => /^(\w{64}) (validate\/[^\s/]+)$/.exec(line) ?? []);
  return first === READ
    ? new Map(entries.flatMap(([, sum, file]) => (sum && file ? [[file, sum] as const] : [])))
    : null;
}

export function validationChecksum(command: string): string {
  return sha256Hex(command.replace(/\n+$/, ""));
}

export function keptValidationCommand(file: string): string {
  return `/bin/sh ${quote(`${STATE_DIRECTORY}/${file}`)}`;
}

/** This probe writes. Each key is `BASE64 FILE`, `- FILE` to delete one, or `< FILE` to undo the last of those. */
const EDIT = defineProbe({
  name: "keepvalidations",
  script: `(
umask 077
mkdir -p -- "$rc_state/${VALIDATIONS_DIRECTORY}/.earlier" && cd -- "$rc_state/${VALIDATIONS_DIRECTORY}" || exit
for rc_my_key; do
rc_my_file=./\${rc_my_key#* ${VALIDATIONS_DIRECTORY}/}
rm -f .new
case $rc_my_key in
'< '*) [ ! -f ".earlier/$rc_my_file" ] || cp -- ".earlier/$rc_my_file" .new || continue ;;
*)
cat -- "$rc_my_file" >".earlier/$rc_my_file" 2>/dev/null
printf %s "\${rc_my_key%% *}" | tr -d - | base64 -d >.new || continue
;;
esac
if [ -s .new ]; then sync -- .new && mv -f -- .new "$rc_my_file"; elif [ -f .new ]; then rm -f -- .new "$rc_my_file"; fi
done
)`,
  simulate: () => [],
});

/** Returns the query that stores a command, or with null deletes it. */
export function keepValidation(file: string, command: string | null): ProbeQuery {
  const encoded = command && encodeBase64Lines(new TextEncoder().encode(command)).replaceAll("\n", "");
  return { probe: EDIT, key: `${encoded || "-"} ${file}` };
}

export function undoKeepValidation(file: string): ProbeQuery {
  return { probe: EDIT, key: `< ${file}` };
}
