import { isMap, isNode, isScalar, isSeq, parseDocument } from "yaml";
import { textContent } from "../../../model/text-content.ts";
import { roleTasks, textOf, withoutIdleHandlers } from "../../../resources/ansible-role/analyze-role.ts";
import { shortModuleName } from "../../../resources/ansible-role/role-tasks.ts";
import type { CopiedFile } from "./withheld-secrets.ts";

const REBOOT = /^(ansible\.(builtin|legacy)\.)?reboot$/;
const REQUEST = 'ansible.builtin.file: { path: /run/reboot-required, state: touch, mode: "0644" }';

/**
 * Makes each handler that reboots request a reboot instead, which rollcall performs after the role. Returns null if
 * there is none, or if later tasks may rely on the reboot.
 */
export function withRebootRequests(files: readonly CopiedFile[]): readonly CopiedFile[] | null {
  const tasks = withoutIdleHandlers(roleTasks(files));
  const reboots = tasks.filter(({ module }) => REBOOT.test(module));
  const isFlushed = tasks.some((task) => shortModuleName(task) === "meta" && task.args._raw === "flush_handlers");
  const isLastStep = ({ file, keywords }: (typeof tasks)[number]): boolean =>
    /^[^/]+\/handlers\/main\.ya?ml$/.test(file) &&
    Object.keys(keywords).every((key) => /^(name|listen|when|become|tags)$/.test(key));
  if (reboots.length === 0 || isFlushed || !reboots.every(isLastStep)) return null;

  return files.map((file) =>
    reboots.some((task) => task.file === file.name)
      ? { ...file, content: textContent(replaceReboots(textOf(file))) }
      : file,
  );
}

function replaceReboots(text: string): string {
  const { contents } = parseDocument(text, { uniqueKeys: false, logLevel: "silent" });
  const pairs = (isSeq(contents) ? contents.items : []).flatMap((handler) => (isMap(handler) ? handler.items : []));
  return pairs.reduceRight((result, { key, value }) => {
    if (!isScalar(key) || !REBOOT.test(String(key.value))) return result;
    const [start = 0, keyEnd = 0] = key.range ?? [];
    const end = text.slice(0, (isNode(value) ? value.range?.[1] : undefined) ?? keyEnd).trimEnd().length;
    return result.slice(0, start) + REQUEST + result.slice(end);
  }, text);
}
