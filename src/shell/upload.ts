import { collectFileContents, type FileContent, MAX_INLINE_BYTES } from "../model/file-content.ts";
import DISK_SPACE from "./disk-space.sh";
import { type NodeScriptOptions, wrapNodeScript } from "./script.ts";
import { encodeBase64Lines } from "./text.ts";
import RECEIVE from "./upload.sh";

export const UPLOAD_SECTION = "upload";

/**
 * Returns a command that prints the content on the node, and that must end its line. Large content is read from a
 * temporary upload, because a shell holds its whole script in memory.
 */
export function printContent(content: FileContent): string {
  if (content.size > MAX_INLINE_BYTES) return `cat ${uploadPath(content)}`;
  return `base64 -d <<'RC_CONTENT'\n${encodeBase64Lines(content.bytes())}\nRC_CONTENT`;
}

/** Returns the distinct contents in `request` that must be uploaded before its script runs. */
export function uploadsOf(request: object, script: string): readonly FileContent[] {
  const needed = collectFileContents(request).filter(
    (content) => content.size > MAX_INLINE_BYTES && script.includes(uploadPath(content)),
  );
  return [...new Map(needed.map((content) => [content.sha256, content])).values()];
}

/**
 * Returns the script that stores the rest of stdin as an upload. Send the bytes only after the begin mark, since some
 * shells read ahead. The final `exit` keeps the shell from running them as commands.
 */
export function uploadScript({ sha256, size }: FileContent, setting: NodeScriptOptions): string {
  const body = `${DISK_SPACE}\n${RECEIVE}\nrc_section ${UPLOAD_SECTION}\nrc_receive ${sha256} ${size}`;
  return `{ exec 7<&0\n${wrapNodeScript(body, setting)}exit; }\n`;
}

export function removeUploadsScript(contents: readonly FileContent[], setting: NodeScriptOptions): string {
  return wrapNodeScript(`rm -f -- ${contents.map(uploadPath).join(" ")}\nrmdir -- "$rc_state/uploads"`, setting);
}

function uploadPath({ sha256 }: FileContent): string {
  return `"$rc_state"/uploads/${sha256}`;
}
