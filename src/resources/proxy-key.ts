import * as z from "zod";
import { quote } from "../shell/text.ts";
import { hasNoPassword } from "./common-keys.ts";

export const proxySchema = z
  .string()
  .max(2000)
  .regex(/^(https?|socks5h?):\/\/[^\s\p{Cc}]+$/u, "must be a URL such as http://proxy.example.org:3128")
  .refine(hasNoPassword, "must not contain a password")
  .optional()
  .describe("The proxy for http and https. The node's `/etc/environment` is not read.");

/** Returns a line of shell that sends the rest of the step through the proxy, or nothing without one. */
export function exportProxy(proxy: string | undefined): string {
  return proxy === undefined ? "" : `export http_proxy=${quote(proxy)} https_proxy=${quote(proxy)} no_proxy=\n`;
}
