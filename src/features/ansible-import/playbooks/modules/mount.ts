import { untranslatable } from "../findings.ts";
import { maskJinjaTags } from "../jinja-tags.ts";
import { guardedCommandResource, type ImportedResourceFields, type ModuleArguments, sh } from "./module.ts";

/** An awk condition for the entries of the mount point. Swap areas share the name `none`, so their source decides. */
const IS_OWN =
  '$1 !~ /^#/ && $2 == ENVIRON["POINT"] && !($2 == "none" && $3 == "swap" && ENVIRON["SOURCE"] != "" && $1 != ENVIRON["SOURCE"])';

const SET = `NF >= 4 && NF <= 6 && ${IS_OWN} {
  found = 1; old = $0; $1 = $1; print ($0 == ENVIRON["LINE"] ? old : ENVIRON["LINE"]); next
}
{ print }
END { if (!found) print ENVIRON["LINE"] }`;

const REMOVE = `!(NF == 6 && ${IS_OWN})`;

const IS_MOUNTED = 'mountpoint -q "$POINT"';

/** Like Ansible, this restores /etc/fstab if the mount fails, because a bad entry can stop the next boot. */
const MOUNT = `if ${IS_MOUNTED}; then mount -o remount "$POINT" || { umount "$POINT" && mount "$POINT"; }
else mkdir -p "$POINT" && mount "$POINT"; fi || { cat "$old" >/etc/fstab; exit 1; }
`;

function editCommands(program: string): { readonly edit: string; readonly isEdited: string } {
  return {
    edit: `set -e
old=$(mktemp) && trap 'rm -f "$old"' EXIT
touch /etc/fstab && cat /etc/fstab >"$old"
awk '${program}' "$old" >/etc/fstab || { cat "$old" >/etc/fstab; exit 1; }
`,
    isEdited: `awk '${program}' /etc/fstab | cmp -s - /etc/fstab`,
  };
}

export function mountModule(args: ModuleArguments): readonly ImportedResourceFields[] {
  args.ignore("backup");
  args.allow({ boot: true });

  const state = args.choice("state", ["mounted", "present", "unmounted", "absent"]);
  for (const names of [["path", "name"], ["src"], ["fstype"], ["opts"], ["dump"], ["passno"]]) {
    const texts = [maskJinjaTags(String(args.raw(...names))).masked, ...args.insertedTexts(...names)];
    if (texts.some((text) => /[\s\\&]|^~|\$[a-z_{]/i.test(text)))
      untranslatable(`${names[0]} has a character that Ansible escapes or expands`, "Write a line in /etc/fstab.");
  }

  const point = args.text("path", "name");
  const variables = sh`export POINT=${point} SOURCE=${args.valueOr("", "src")}`;
  const command = (start: string, run: string, unless: string): readonly ImportedResourceFields[] => [
    guardedCommandResource(`${start}\n${run}`, `${start}\n${unless}`),
  ];
  if (state === "unmounted") return command(variables, 'umount "$POINT"', `! ${IS_MOUNTED}`);

  if (state === "absent") {
    const { edit, isEdited } = editCommands(REMOVE);
    const remove = `if ${IS_MOUNTED}; then umount "$POINT"; fi\ntest ! -e "$POINT" || rmdir "$POINT"\n`;
    return command(variables, edit + remove, isEdited);
  }

  const numbers = [args.valueOr(0, "dump"), args.valueOr(0, "passno")];
  const line = [args.text("src"), point, args.text("fstype"), args.valueOr("defaults", "opts"), ...numbers].join(" ");
  const { edit, isEdited } = editCommands(SET);
  const start = variables + sh` LINE=${line}`;
  return state === "present"
    ? command(start, edit, isEdited)
    : command(start, edit + MOUNT, `${isEdited} && ${IS_MOUNTED}`);
}
