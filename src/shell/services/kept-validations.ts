import { sha256Hex } from "../../kit/digest.ts";
import { VALIDATIONS_DIRECTORY } from "../../model/node/applied-validations.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { defineProbe } from "../../simulation/assumptions.ts";
import { encodeBase64Lines } from "../text.ts";

/** The commands of `validate`, by their files below the state directory. */
export type Validations = ReadonlyMap<string, string>;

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

/** This probe writes. Each key is `BASE64 FILE`, or `- FILE` for one that stays. All other files are deleted. */
const REPLACE = defineProbe({
  name: "keepvalidations",
  script: `(
umask 077
mkdir -p -- "$rc_state/${VALIDATIONS_DIRECTORY}" && cd -- "$rc_state" || exit
for rc_my_key; do
[ "\${rc_my_key%% *}" != - ] || continue
printf %s "\${rc_my_key%% *}" | base64 -d >${VALIDATIONS_DIRECTORY}/.new && sync -- ${VALIDATIONS_DIRECTORY}/.new &&
mv -f -- ${VALIDATIONS_DIRECTORY}/.new "\${rc_my_key#* }"
done
for rc_my_file in ${VALIDATIONS_DIRECTORY}/*; do
printf '%s\\n' "$@" | cut -d ' ' -f 2- | grep -qxF -- "$rc_my_file" || rm -f -- "$rc_my_file"
done
)`,
  simulate: () => [],
});

/** Returns the queries that store `verified`, and delete what is not `declared`. There are none if the node agrees. */
export function replaceValidations(
  verified: Validations,
  declared: Validations,
  facts: NodeFacts,
): readonly ProbeQuery[] {
  const [first, ...kept] = probeAnswerLines(KEPT_VALIDATIONS, facts);
  const due = [...verified].filter(([file, text]) => !kept.includes(`${sha256Hex(text.replace(/\n+$/, ""))} ${file}`));
  const hasOthers = kept.some((line) => !declared.has(line.slice(line.indexOf(" ") + 1)));
  if (first !== READ || (due.length === 0 && !hasOthers)) return [];
  const encode = (text: string): string => encodeBase64Lines(new TextEncoder().encode(text)).replaceAll("\n", "");
  const keys = [
    ...due.map(([file, text]) => `${encode(text)} ${file}`),
    // Without any key, there would be no query.
    ...[VALIDATIONS_DIRECTORY, ...declared.keys()].map((file) => `- ${file}`),
  ];
  return keys.map((key) => ({ probe: REPLACE, key }));
}
