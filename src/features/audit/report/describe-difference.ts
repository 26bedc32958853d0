import { itemName } from "../../../model/node/resource-name.ts";
import { describeSecretChange, type RecordedItem, rotatedSecrets } from "../../../observed/recorded-items.ts";
import { code, joinPhrases, type Phrase, phrase } from "../../../output/text/phrase.ts";
import { reasonList } from "../../../output/text/reason-list.ts";
import { TRIGGERED_REASONS } from "../../../resources/due-restart.ts";
import { isHealthCheck } from "../../../resources/health-check.ts";
import { asReportedFields } from "../../../simulation/from-report.ts";

/** The types whose name says what they are, and the nouns of some others. */
const NOUNS: Readonly<Record<string, string>> = {
  file: "",
  directory: "",
  env: "",
  systemd_unit: "",
  package: "the package ",
  user: "the account ",
  group: "the group ",
  compose: "the stack ",
};

const WORDS: Readonly<Record<string, string>> = {
  missing: "is missing",
  content: "was edited",
  vars: "was edited",
  exists: "should not exist",
  installed: "should not be installed",
  "config-files": "was removed",
  "not-installed": "was removed",
  "undeclared-entries": "has entries that no role declares",
  inactive: "is stopped",
  failed: "has failed",
  "crash-loop": "keeps crashing",
  active: "should be stopped",
  disabled: "would not start at boot",
  enabled: "would start at boot",
  "restart-due": "still needs a restart",
  "reload-due": "still needs a reload",
  authorized_keys: "has other SSH keys",
  groups: "has other groups",
  "container-missing": "has lost a container",
  stopped: "has a stopped container",
  unhealthy: "is unhealthy",
  replaced: "has a container that someone replaced",
  extra: "has a container that someone added",
  "engine-stopped": "is down, because Docker is stopped",
  "engine-unreachable": "cannot be read, because Docker does not answer",
  "has-not-run": "has to run again",
  "verify-fails": "no longer passes its verification",
};

/** Reasons that are named after the field that differs. */
const FIELDS: ReadonlySet<string> = new Set(["mode", "owner", "group", "version", "shell", "home", "uid"]);

/** Returns the name of a resource within a sentence, such as "the package `nginx`". */
export function nameResource(item: RecordedItem): Phrase {
  const { type, id } = item.resource;
  if (isHealthCheck(item.resource)) return phrase`the check ${code(id.replace(/^health:/, ""))}`;
  const name = itemName(item);
  const noun = NOUNS[type];
  if (noun === undefined || !name.startsWith(`${type}:`)) return code(name);
  return phrase`${noun}${code(name.slice(type.length + 1))}`;
}

/** Says how a resource differs, as in "`/etc/motd` has mode 0666, not 0644". Reasons without words keep their codes, unless a cause follows. */
export function describeDifference(item: RecordedItem, { hasCause = false } = {}): Phrase {
  const all = reasonList(item);
  const own = all.filter((reason) => !TRIGGERED_REASONS.has(reason));
  const reasons = own.length > 0 ? own : all;
  const known = reasons.map((reason) => wordsFor(reason, item));
  const said = known.filter((words) => words !== null);

  const codes = [
    ...reasons.filter((_, index) => known[index] === null && !(hasCause && said.length > 0)),
    ...rotatedSecrets([item]).map(describeSecretChange),
  ];
  const predicate = said.length > 0 ? joinPhrases(said, " and ") : phrase`is not as declared`;
  return phrase`${nameResource(item)} ${predicate}${codes.length > 0 ? phrase` (${codes.join(", ")})` : []}`;
}

function wordsFor(reason: string, { resource, declared, observed }: RecordedItem): Phrase | null {
  if (reason === "unhealthy" && isHealthCheck(resource)) return phrase`fails`;
  if (Object.hasOwn(WORDS, reason)) return phrase`${WORDS[reason] ?? ""}`;
  if (!FIELDS.has(reason)) return null;
  const [found, wanted] = [observed, declared].map((fields) => asReportedFields(fields)[reason]);
  const isShown = (value: unknown): value is string | number => ["string", "number"].includes(typeof value);
  return isShown(found) && isShown(wanted) ? phrase`has ${reason} ${found} instead of ${wanted}` : null;
}
