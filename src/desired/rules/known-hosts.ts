import { ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import { containsKey, isCompleteKey } from "../../kit/ssh/authorized-key.ts";
import { knownHostsLines } from "../../kit/ssh/known-hosts-line.ts";
import { formatPublicKey, type PublicKey } from "../../kit/ssh/public-key.ts";
import { decodePlainText, withoutByteOrderMark } from "../../kit/text.ts";
import { KNOWN_HOSTS } from "../layout.ts";
import { fileDiagnostic } from "../problem-at.ts";
import type { ValidationRule } from "./rule.ts";

const MAX_SHOWN = 20;
const UNREADABLE = { code: "unreadable-host-key", ...ERROR_IF_NEW } as const;
const WRITE_AGAIN = "Write ADDRESS TYPE KEY on one line, as ssh-keyscan prints it.";

/** Refuses a new line in known_hosts that loses a key. One that is merged stays a warning, because the other lines still work. */
export const checkKnownHostsSyntax: ValidationRule = ({ files }) => {
  const text = decodePlainText(files.read(KNOWN_HOSTS)?.bytes() ?? new Uint8Array());
  if (text === undefined)
    return [
      fileDiagnostic(KNOWN_HOSTS, { ...UNREADABLE, message: "the file is not UTF-8 text", hint: "Save it as UTF-8." }),
    ];

  return withoutByteOrderMark(text)
    .split(/\r?\n/)
    .flatMap((line, index) => {
      const problem = findLineProblem(line);
      return problem === null ? [] : { ...fileDiagnostic(KNOWN_HOSTS, { ...UNREADABLE, ...problem }), line: index + 1 };
    })
    .slice(0, MAX_SHOWN);
};

function findLineProblem(line: string): { readonly message: string; readonly hint: string } | null {
  const isComment = /^\s*(#|$)/.test(line);
  if (isComment ? /\r\s*[^#\s]/.test(line) : line.includes("\r"))
    return {
      message: "this line ends in CR without LF, so the keys beside that CR are ignored",
      hint: "Save the file with LF line ends.",
    };

  const cause = isComment ? null : whyNoHostKey(line.trim(), knownHostsLines(line)[0]?.key);
  return cause === null ? null : { message: `this line is not a host key, because ${cause}`, hint: WRITE_AGAIN };
}

function whyNoHostKey(line: string, key: PublicKey | undefined): string | null {
  if (key !== undefined) {
    if (!isCompleteKey(formatPublicKey(key))) return "its key is truncated or damaged";
    const hasAnother = containsKey(line.slice(line.indexOf(key.base64) + key.base64.length));
    return hasAnother ? "it has a second key, which is ignored" : null;
  }

  if (/[^\t -~]/.test(line)) return "it has a character that is not ASCII, such as a no-break space";
  if (/^@(?!(revoked|cert-authority)\s)/.test(line)) return "its marker is neither @revoked nor @cert-authority";
  if (/^(@\S+\s+)?(ssh|ecdsa|sk)-\S+\s+AAAA/.test(line)) return "the address before the key is missing";
  if (/\bSHA256:/.test(line)) return "it has a fingerprint instead of the key";
  if (/^(@\S+\s+)?\S+\s+\S+\s+AAAA/.test(line)) return "its key is truncated or damaged";
  return "it does not have an address, a type and a key";
}
