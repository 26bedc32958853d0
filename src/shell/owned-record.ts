import { parseJson } from "../kit/parse-json.ts";
import {
  OWNED_LIMIT,
  type OwnedChange,
  type OwnedFact,
  type OwnedResource,
  ownedResourceSchema,
} from "../model/node/owned-resource.ts";
import { newerFormatReason } from "../model/observed/stored-format.ts";
import { asciiJson, quote } from "./text.ts";

/**
 * The prefix of each line in `$rc_state/owned`, which lists the managed resources as ASCII JSON. It
 * distinguishes these lines from those of the outcome file, which is read together with it. An `owner FLEET` line comes
 * first, so that an adopting fleet does not inherit the resources.
 */
const WORD = "own ";
const OWNER = "owner ";
/** The maximum length of a line in characters. Longer lines are rejected. */
const LINE_LIMIT = 131_072;

export function ownedLine({ role, type, id, removal, origin, ...rest }: OwnedResource): string {
  return WORD + asciiJson({ role, type, id, removal, origin, ...rest });
}

/**
 * Parses the owned resources from a node's output, ignoring other lines. The last line about a resource wins, and
 * resources recorded by a fleet other than `fleet` are ignored.
 */
export function parseOwned(lines: readonly string[], fleet?: string): OwnedFact {
  const owner = lines.find((line) => line.startsWith(OWNER))?.slice(OWNER.length);
  if (owner !== undefined && owner !== fleet) return { resources: [], rejected: 0 };

  const resources = new Map<string, OwnedResource>();
  let rejected = 0;
  for (const [index, line] of lines.filter((line) => line.startsWith(WORD)).entries()) {
    const read = index < OWNED_LIMIT && line.length <= LINE_LIMIT ? parseLine(line.slice(WORD.length)) : null;
    if (read === null) rejected += 1;
    else resources.set(`${read.role} ${read.type} ${read.id} ${JSON.stringify(read.removal)}`, read);
  }
  return { resources: [...resources.values()], rejected };
}

/** Describes the first entry that a newer build wrote. Rewriting the file would drop it. */
export function describeNewerOwnedEntry(lines: readonly string[]): string | undefined {
  for (const line of lines
    .filter((candidate) => candidate.startsWith(WORD) && candidate.length <= LINE_LIMIT)
    .slice(0, OWNED_LIMIT)) {
    const entry = parseJson(line.slice(WORD.length));
    const reason = newerFormatReason(entry, ownedResourceSchema.safeParse(entry).error?.issues);
    if (reason !== null) return `owned: ${reason}`;
  }
  return undefined;
}

/**
 * Caches parsed lines, because similar nodes report the same resources. The cache is bounded, so that a node cannot
 * exhaust memory.
 */
const known = new Map<string, OwnedResource>();
const KNOWN_LINES = 10_000;
const KNOWN_LENGTH = 1000;

function parseLine(text: string): OwnedResource | null {
  const same = known.get(text);
  if (same !== undefined) return same;
  const read = checkedLine(text);
  if (read !== null && known.size < KNOWN_LINES && text.length <= KNOWN_LENGTH) known.set(text, read);
  return read;
}

function checkedLine(text: string): OwnedResource | null {
  return ownedResourceSchema.safeParse(parseJson(text)).data ?? null;
}

const SAVE_UNREADABLE = '(umask 077; cat "$rc_state/owned" >>"$rc_state/owned.unreadable")\n';

/**
 * Defines `rc_own_before` and `rc_own_after`, which update the list of owned resources before the first step and after
 * the last. `$rc_done` holds the indexes of the completed steps, separated by spaces.
 */
export function ownedFunctions(change: OwnedChange | undefined, fleet?: string): string {
  if (change === undefined) return "rc_own_before() { :; }\nrc_own_after() { :; }";

  const after = change.after.map(({ resource, only }) => {
    const say = `printf '%s\\n' ${quote(ownedLine(resource))}`;
    if (only === null) return say;
    const pattern = `*" ${only.step} "*)`;
    return `case $rc_done in ${only.done ? `${pattern} ${say} ;;` : `${pattern} ;; *) ${say} ;;`} esac`;
  });

  // Most changes leave the list as it is, so it is sent once. Storing it again repeats a write that has failed.
  const before = change.before.map(ownedLine).join("\n");
  const isUnconditional = change.after.every(({ only }) => only === null);
  const staysSame = isUnconditional && change.after.map(({ resource }) => ownedLine(resource)).join("\n") === before;

  const owner = fleet === undefined ? "" : `[ -z "$1" ] || set -- ${quote(`${OWNER}${fleet}\n`)}"$1"\n`;
  return `rc_own() {
${owner}[ -n "\${rc_owned+read}" ] || [ ! -s "$rc_state/owned" ] || rc_owned=$(cat "$rc_state/owned")
[ "$1" != "\${rc_owned-}" ] || return 0
umask 077
rc_replace_record owned "$1" && rc_owned=$1
umask 022
}
rc_list_before=${quote(before)}
rc_own_before() {
${change.hasUnreadable ? SAVE_UNREADABLE : ""}rc_own "$rc_list_before"
}
rc_own_after() {
rc_own ${staysSame ? '"$rc_list_before"' : `"$(\n${after.join("\n")}\n)"`}
}`;
}

/**
 * Returns rollback shell that restores one role's owned resources from `$rc_attempt/owned`, and gives other roles back the
 * entries that it has taken over. Their other entries stay, and another fleet's list is left unchanged.
 * A resource may get another id or type when it moves, so its subject is the first field of its removal: a path or a name.
 */
export function restoreOwned(role: string, fleet: string | undefined): string {
  const own = quote(`${WORD}{"role":${JSON.stringify(role)},`);
  const owner = quote(`${OWNER}${fleet ?? ""}`);
  return `rc_lines='' rc_subjects='' rc_removal=',"removal":' rc_owner=${owner}
rc_add_line() {
rc_lines="$rc_lines
$rc_line"
}
rc_read_subject() {
rc_subject=\${rc_line#*"$rc_removal"}
rc_subject="<\${rc_subject%%,*}>"
}
[ ! -e "$rc_state/owned" ] || while IFS= read -r rc_line; do
case $rc_line in
'${OWNER}'*) rc_owner=$rc_line ;;
${own}*) rc_read_subject; rc_subjects=$rc_subjects$rc_subject ;;
*) rc_add_line ;;
esac
done <"$rc_state/owned"
if [ "$rc_owner" = ${owner} ]; then
[ ! -e "$rc_attempt/owned" ] || while IFS= read -r rc_line; do
case $rc_line in
'${OWNER}'*) ;;
${own}*) rc_add_line ;;
*) rc_read_subject
case $rc_subjects in *"$rc_subject"*)
case $rc_lines in *"\${rc_line%%"$rc_removal"*},"*) ;; *) rc_add_line ;; esac
esac ;;
esac
done <"$rc_attempt/owned"
if [ -z "$rc_lines" ]; then rm -f -- "$rc_state/owned"
else (umask 077; rc_store owned ${fleet === undefined ? `"\${rc_lines#?}"` : `${owner}"$rc_lines"`})
fi
fi`;
}
