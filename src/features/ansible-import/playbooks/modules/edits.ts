import { untranslatable } from "../findings.ts";
import { isParsedByAnsible } from "../parsed-text.ts";
import { containsJinja, slugify, toJinjaExpression, withJinjaFilters } from "../values.ts";
import { inlineContent } from "./files.ts";
import { iniFileModule } from "./ini-file.ts";
import {
  guardedCommandResource,
  type ImportedResourceFields,
  type ModuleArguments,
  type ModuleTranslators,
  sh,
} from "./module.ts";
import { attributeOnlyResources, createParentCommands, PATH_ARGUMENT_NAMES } from "./paths.ts";
import { perlPattern, perlReplacement, translateLinePattern, withFinalLineStart } from "./patterns.ts";

/**
 * Returns a command that edits a file with Perl, whose regular expressions are close to Python's and which every Debian
 * system has.
 */
function perlEdit(args: ModuleArguments, program: string): readonly ImportedResourceFields[] {
  args.ignore("backup");
  const path = args.path(...PATH_ARGUMENT_NAMES);
  if (args.everyPath(...PATH_ARGUMENT_NAMES).some((path) => args.earlier.writtenFiles.has(path)))
    untranslatable("it edits a file whose whole content an earlier task writes", "Make the edit in that content.");

  return [
    guardedCommandResource(
      sh`perl -0777 -pi -e ${program} "$(readlink -f ${path})"`,
      sh`perl -0777 -pe ${program} ${path} | cmp -s - ${path}`,
      args.user,
    ),
    ...attributeOnlyResources(args, path),
  ];
}

function replace(args: ModuleArguments): readonly ImportedResourceFields[] {
  const substitution = `s/${withFinalLineStart(perlPattern(args, "regexp"))}/${perlReplacement(String(args.textOr("", "replace")))}/mgu`;
  const [after, before] = ["after", "before"].map((name) => (args.raw(name) ? perlPattern(args, name) : ""));
  const section = `${after}\\K${after && before ? ".*?" : ".*"}(?=${before})`;
  const program = after || before ? `/${section}/su and substr($_, $-[0], length $&) =~ ${substitution}` : substitution;
  // Unlike `lineinfile`, this module matches characters and not bytes.
  return perlEdit(args, `use utf8; $text = utf8::decode($_); ${program}; utf8::encode($_) if $text`);
}

/**
 * Translates `lineinfile` with `backrefs`, which replaces one matching line and leaves a file without a match
 * unchanged.
 */
function lineWithBackrefs(args: ModuleArguments): readonly ImportedResourceFields[] {
  args.choice("state", ["present"]);
  args.allow({ create: false });
  const lines = args.isOn("firstmatch") ? "@lines" : "reverse @lines";
  const regexp = perlPattern(args, "regexp", "regex");
  const text = perlReplacement(args.text("line").replace(/\n$/, ""));
  return perlEdit(
    args,
    `@lines = split /^/; for (${lines}) { /${regexp}/ or next; $_ = qq/${text}/; s/\\n?\\z/\\n/; last } $_ = join "", @lines`,
  );
}

function edit(args: ModuleArguments, type: string, fields: ImportedResourceFields): readonly ImportedResourceFields[] {
  args.ignore("backup");
  const path = args.path(...PATH_ARGUMENT_NAMES);
  const after = translateLinePattern(args, "insertafter");
  const before = translateLinePattern(args, "insertbefore");
  const position = [after, before].includes("BOF")
    ? { before: "^" }
    : { after: after === "EOF" ? undefined : after, before };
  const create = args.flag("create");

  const validate = args.value("validate");
  const state = fields.state ?? args.presence();
  const attributes = attributeOnlyResources(args, path);
  if (state === "absent") {
    // The file may be missing, and then has no attributes to manage.
    if (attributes.length > 0)
      args.caveat("the file's owner and mode are not managed", "Add a file resource if it always exists.");
    return [{ type, path, ...fields, validate, state }];
  }

  const mayBeAmbiguous = fields.match !== undefined || (position.before ?? "^") !== "^";
  const occurrence = args.isOn("firstmatch") ? "first" : mayBeAmbiguous ? "last" : undefined;
  const when = state === undefined ? [] : [`${toJinjaExpression(state)} != 'absent'`];
  return [
    ...(create ? createdFile(args, path).map((resource) => ({ ...resource, when })) : []),
    {
      type,
      path,
      ...fields,
      ...position,
      occurrence: occurrence && state !== undefined ? `{{ '${occurrence}' if ${when.join()} else none }}` : occurrence,
      create: create || undefined,
      validate,
      state,
    },
    ...attributes.map((resource) => ({ ...resource, when })),
  ];
}

/**
 * Returns the commands that `create: true` needs, because a `line` resource creates no parent directory and makes root
 * the owner.
 */
function createdFile(args: ModuleArguments, path: string): readonly ImportedResourceFields[] {
  const touch = { type: "command", run: sh`touch ${path}`, creates: path, user: args.user };
  return [...createParentCommands(args, ...PATH_ARGUMENT_NAMES), ...(args.user === undefined ? [] : [touch])];
}

function reportLiteral(args: ModuleArguments, ...names: readonly string[]): void {
  if (isParsedByAnsible(args.raw(...names)))
    args.caveat(
      "Ansible rewrites text that looks like a list or map in Python's notation",
      "Check the quotes and spaces.",
    );
}

function lineinfile(args: ModuleArguments): readonly ImportedResourceFields[] {
  if (args.isOn("backrefs")) return lineWithBackrefs(args);
  const search = args.valueAsText("search_string");
  const match =
    search === undefined ? translateLinePattern(args, "regexp", "regex") : withJinjaFilters(search, "regex_escape");
  const line = args.valueAsText("line", "value");
  reportLiteral(args, "line", "value");
  if (match !== undefined && args.presence() === "absent") return edit(args, "line", { match });
  return edit(args, "line", { match, line: typeof line === "string" ? line.replace(/\n$/, "") : line });
}

function blockinfile(args: ModuleArguments): readonly ImportedResourceFields[] {
  const marker = String(args.valueOr("# {mark} ANSIBLE MANAGED BLOCK", "marker"));
  const name = containsJinja(marker)
    ? withJinjaFilters(marker, "replace('{mark}', '') | regex_findall('[a-zA-Z0-9]+') | join('-') | lower")
    : slugify(marker.replace("{mark}", ""));
  const content = args.valueAsText("block", "content") ?? "";
  reportLiteral(args, "block", "content");

  // An empty block is removed together with its markers.
  const mayBeEmpty = [...args.possibleValues("block", "content"), ...args.everyText("block", "content")].includes("");
  return edit(args, "block", {
    state: mayBeEmpty
      ? `{{ ${toJinjaExpression(args.valueOr("present", "state"))} if ${toJinjaExpression(content)} else 'absent' }}`
      : undefined,
    name,
    marker,
    ...(content === "" || args.presence() === "absent" ? { state: "absent" } : inlineContent(content)),
  });
}

export const EDIT_MODULES: ModuleTranslators = { blockinfile, ini_file: iniFileModule, lineinfile, replace };
