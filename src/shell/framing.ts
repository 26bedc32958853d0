/**
 * A script's output on a node, separated from any surrounding noise. The script prints marks that contain a random
 * boundary of 32 hexadecimal digits, chosen for each request:
 *
 *     \n<boundary> begin\n
 *     \n<boundary> section NAME\n    then the section's bytes, exactly
 *     \n<boundary> step INDEX\n      progress of a change; opens no section
 *     \n<boundary> end STATUS\n
 *
 * Output before the begin mark comes from the login shell. If the end mark is missing, the outcome is unknown.
 */
export interface Frame {
  /** True if the login shell printed {@link GREETING}. */
  readonly greeted: boolean;
  /** True if the script started, as shown by its begin mark. */
  readonly begun: boolean;
  /** The content of each section by name, decoded as Latin-1. It is complete only if `status` is not null. */
  readonly sections: ReadonlyMap<string, string>;
  /** The exit status from the end mark, or null if that mark has not been read. */
  readonly status: number | null;
}

export interface FrameReader {
  /** Consumes the next chunk of output, decoded as Latin-1. */
  push(piece: string): void;
  /** Returns whether the begin mark has been read, after which all output belongs to the script. */
  hasBegun(): boolean;
  /** Returns whether the end mark has been read, after which further output is ignored. */
  isComplete(): boolean;
  frame(): Frame;
}

/**
 * The text that the login shell prints before it starts /bin/sh, which distinguishes login failures from script
 * failures.
 */
export const LOGIN_SHELL_MARKER = "rollcall-login-shell";

/** The maximum length of a mark's line, in characters. */
const LONGEST_MARK = 200;

/** Returns shell that defines `rc_section NAME` and `rc_end STATUS`, and prints the begin mark. */
export function openFrame(boundary: string): string {
  // The boundary is split in two, so that a login shell that merely echoes the script cannot produce a mark.
  return `rc_mark=${boundary.slice(0, 16)}''${boundary.slice(16)}
rc_section() { printf '\\n%s section %s\\n' "$rc_mark" "$1"; }
rc_end() { printf '\\n%s end %s\\n' "$rc_mark" "$1"; exit "$1"; }
printf '\\n%s begin\\n' "$rc_mark"`;
}

/**
 * Returns the end of a mark's line, or -1 if it is incomplete. The length limit keeps an endless line from being
 * rescanned for every chunk.
 */
function endOfMark(text: string, from: number): number {
  const end = text.slice(from, from + LONGEST_MARK).indexOf("\n");
  if (end !== -1) return from + end;
  return text.length - from < LONGEST_MARK ? -1 : from + LONGEST_MARK;
}

/**
 * Creates an incremental parser for a script's framed output, with linear time and memory. It calls `onStep` for each
 * progress mark.
 */
export function frameReader(boundary: string, onStep: (index: number) => void = () => {}): FrameReader {
  const mark = `\n${boundary} `;
  const sections = new Map<string, string[]>();
  let section: string[] | null = null;
  let greeted = false;
  let begun = false;
  let status: number | null = null;
  /** The unprocessed end of the output, which may be the start of a mark. */
  let rest = "";

  const take = (line: string): void => {
    const [kind, word = ""] = line.split(" ");
    if (kind === "begin") begun = true;
    if (!begun) return;
    if (kind === "step" && /^\d{1,9}$/.test(word)) onStep(Number(word));
    if (kind === "end" && /^\d{1,3}$/.test(word)) status = Number(word);
    if (kind === "section") {
      section = sections.get(word) ?? [];
      sections.set(word, section);
    }
  };

  return {
    push(piece) {
      rest += piece;
      while (status === null) {
        const at = rest.indexOf(mark);
        const end = at === -1 ? -1 : endOfMark(rest, at + mark.length);

        const settled = at === -1 ? Math.max(0, rest.length - mark.length + 1) : at;
        if (begun) section?.push(rest.slice(0, settled));
        else greeted ||= (at === -1 ? rest : rest.slice(0, at)).includes(LOGIN_SHELL_MARKER);
        if (end === -1) {
          rest = rest.slice(settled);
          return;
        }

        take(rest.slice(at + mark.length, end));
        rest = rest.slice(end + 1);
      }
      rest = "";
    },
    hasBegun: () => begun,
    isComplete: () => status !== null,
    frame: () => ({
      greeted,
      begun,
      sections: new Map([...sections].map(([name, pieces]) => [name, pieces.join("")])),
      status,
    }),
  };
}
