import { contentsIn, type FileContent, INLINE_LIMIT } from "../model/file-content.ts";
import DISK_SPACE from "./disk-space.sh";
import { type ScriptSetting, wholeScript } from "./script.ts";
import { base64 } from "./text.ts";
import RECEIVE from "./upload.sh";

export const UPLOAD_SECTION = "upload";

/**
 * A command that prints the content on the node. It must end its line. A shell holds its whole script in memory, so large content is read
 * from a file that the transport uploads first. The upload is gone when the script has ended.
 */
export function printContent(content: FileContent): string {
  if (content.size > INLINE_LIMIT) return `cat ${uploadPath(content)}`;
  return `base64 -d <<'RC_CONTENT'\n${base64(content.bytes())}\nRC_CONTENT`;
}

/** The contents of `request` that its script expects as uploads, once each. */
export function uploadsOf(request: object, script: string): readonly FileContent[] {
  const needed = contentsIn(request).filter(
    (content) => content.size > INLINE_LIMIT && script.includes(uploadPath(content)),
  );
  return [...new Map(needed.map((content) => [content.sha256, content])).values()];
}

/**
 * Stores the rest of stdin as an upload. The bytes may follow only after the begin mark, since some shells read ahead of the command that
 * they run. The final `exit` keeps the shell from ever reading them as commands.
 */
export function uploadScript({ sha256, size }: FileContent, setting: ScriptSetting): string {
  const body = `${DISK_SPACE}\n${RECEIVE}\nrc_section ${UPLOAD_SECTION}\nrc_receive ${sha256} ${size}`;
  return `{ exec 7<&0\n${wholeScript(body, setting)}exit; }\n`;
}

export function removeUploadsScript(contents: readonly FileContent[], setting: ScriptSetting): string {
  return wholeScript(`rm -f -- ${contents.map(uploadPath).join(" ")}\nrmdir -- "$rc_state/uploads"`, setting);
}

function uploadPath({ sha256 }: FileContent): string {
  return `"$rc_state"/uploads/${sha256}`;
}
