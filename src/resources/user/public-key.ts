import * as z from "zod";
import { ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import { containsKey, isCompleteKey, parseAuthorizedKey } from "../../kit/ssh/authorized-key.ts";
import type { ResourceProblem } from "../contract.ts";

const PUBLIC_KEY = /^(?!#)([^\r\n]* )?(ssh|ecdsa|sk-ssh|sk-ecdsa)-[\w@.-]+ [A-Za-z0-9+/]{16,}={0,3}( [^\r\n]*)?\n?$/;

/** A message quotes only the start of a key, so each of these says where the mistake is. The first that matches counts. */
const MISTAKES: readonly (readonly [RegExp, string])[] = [
  [
    /PRIVATE KEY|^PuTTY-User-Key/,
    "is a private key; use the line of its .pub file, and replace the key if it was pushed",
  ],
  [/BEGIN (SSH2 |RSA )?PUBLIC KEY/, "is in another format; convert it with ssh-keygen -i"],
  [/^\s*#/, "starts with a comment; write that as a comment of the YAML file"],
  [/AAAA.*[\r\n].*-\S+\s+AAAA/s, "has several keys; write each as an item of its own"],
  [/\r/, "has a carriage return; remove it, or add | trim to the template"],
  [/\n./s, "has a line break; write the key on one line"],
  [/[^\S \n]/, "has a tab or a no-break space; put one space between its parts"],
  [/(ssh|ecdsa)-\S+ {2,}\S/, "has several spaces after its type; write one"],
  [/^AAAA/, "lacks its type, such as ssh-ed25519, before the key"],
  [/(ssh|ecdsa)-\S+ AAAA/, "has a key that is cut short, or that has a character which is not base64"],
];

function describeMistake(written: string): string {
  const mistake = MISTAKES.find(([pattern]) => pattern.test(written.slice(0, 4096)));
  return mistake?.[1] ?? "must be a public key as ssh-keygen writes it, options before it allowed";
}

export const publicKey = z
  .string()
  .regex(PUBLIC_KEY, { error: ({ input }) => describeMistake(String(input)) })
  .overwrite((key) => key.replace(/\n$/, ""));

export function keyProblems(keys: readonly string[]): readonly ResourceProblem[] {
  return keys.flatMap((written, index): ResourceProblem[] => {
    const problem = { code: "invalid-key", ...ERROR_IF_NEW, key: `authorized_keys.${index}` } as const;
    if (!isCompleteKey(written)) {
      const message = "this public key is truncated or damaged, so the account cannot be applied";
      return [{ ...problem, message, hint: "copy the whole line from the .pub file again" }];
    }
    if (!containsKey(parseAuthorizedKey(written)?.comment ?? "")) return [];

    const message = "this item has several keys, and all but the first are its comment, which cannot log in";
    return [{ ...problem, message, hint: "write each key as an item of its own" }];
  });
}
