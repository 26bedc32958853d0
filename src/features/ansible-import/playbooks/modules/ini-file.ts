import { untranslatable } from "../findings.ts";
import { isParsedByAnsible } from "../parsed-text.ts";
import {
  guardedCommandResource,
  type ImportedResourceFields,
  type ModuleArguments,
  mayBeOmitted,
  sh,
} from "./module.ts";
import { attributeOnlyResources, createParentCommands } from "./paths.ts";

/** Perl that splits a file into `@lines`, and lists the indexes of the section in `@section`. */
const READ = String.raw`$old = $_; s/\A\xef\xbb\xbf//; s/\r\n?/\n/g; $read = $_ ||= "\n"; s/(?<!\n)\z/\n/;
@lines = ("[]\n", split(/^/), "[");
for $end (0 .. $#lines) {
  if (index($lines[$end], "[$ENV{SECTION}]") == 0) { ($found, $start) = (1, $end) }
  elsif ($found and $lines[$end] =~ /^\[/) { @section = ($start .. $end - 1); last }
}
`;

const WRITE = `$_ = join "", @lines[1 .. $#lines - 1]; $_ = $old if $_ eq $read`;

const EDITS = {
  // The line that has the value already, or else the first one, is kept. A comment counts as a line of the option.
  set: String.raw`$option = qr/^[#;]?[ \t]*\Q$ENV{OPTION}\E[ \t]*(?:=|$)[ \t]*/; $line = "$ENV{OPTION}$ENV{SIGN}$ENV{VALUE}\n";
@own = grep { $lines[$_] =~ $option } @section;
($kept) = (grep({ $lines[$_] =~ /(?>$option)\Q$ENV{VALUE}\E$/ } @own), @own);
$lines[$_] = $_ == $kept ? $line : "" for @own;
if (!$found) { splice @lines, -1, 0, "[$ENV{SECTION}]\n$line" }
elsif (!@own) { splice @lines, 1 + (grep { $lines[$_] !~ /^[ \t]*([#;].*)?$/ } @section)[-1], 0, $line }
`,
  removeOption: String.raw`$lines[$_] =~ s/^[ \t]*\Q$ENV{OPTION}\E[ \t]*(=.*)?\n// for @section;
`,
  removeSection: `$lines[$_] = "" for @section;
`,
};

/** Translates `ini_file` to a command, because a `line` resource cannot be limited to a section. */
export function iniFileModule(args: ModuleArguments): readonly ImportedResourceFields[] {
  args.ignore("backup");
  args.allow({ exclusive: true, allow_no_value: false });

  const path = args.path("path", "dest");
  if (args.everyPath("path", "dest").some((path) => args.earlier.writtenFiles.has(path)))
    untranslatable("it edits a file whose whole content an earlier task writes", "Make the edit in that content.");
  if (["option", "value"].some((name) => mayBeOmitted(args.value(name)) || isParsedByAnsible(args.raw(name))))
    untranslatable("the option or its value may not be text", "Manage the whole file.");

  const creates = args.isOn("create", true);
  const sign = args.isOn("no_extra_spaces") ? "=" : " = ";
  const isAbsent = args.choice("state", ["present", "absent"]) === "absent";
  const isSection = isAbsent && args.raw("option") === undefined;
  const variables =
    sh`SECTION=${isSection ? args.text("section") : args.textOr("", "section")}` +
    (isSection ? "" : sh` OPTION=${args.text("option")}`) +
    (isAbsent ? "" : sh` SIGN=${sign} VALUE=${args.text("value")}`);

  const program = READ + EDITS[isSection ? "removeSection" : isAbsent ? "removeOption" : "set"] + WRITE;
  const run = variables + sh` perl -0777 -pi -e ${program} ${path}`;
  const unless = variables + sh` perl -0777 -pe ${program} ${path} | cmp -s - ${path}`;

  const attributes = attributeOnlyResources(args, path);
  if (!isAbsent)
    return [
      ...(creates ? createParentCommands(args, "path", "dest") : []),
      guardedCommandResource((creates ? sh`touch ${path} && ` : "") + run, unless, args.user),
      ...attributes,
    ];

  if (attributes.length > 0)
    args.caveat("the file's owner and mode are not managed", "Add a file resource if it always exists.");
  return [guardedCommandResource(run, sh`test ! -e ${path} || ` + unless, args.user)];
}
