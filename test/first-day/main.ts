// `npm run first-day`: see "The first day on github.com" in .github/PUBLISHING.md.
import { tryFirstDay } from "./try-first-day.ts";

const print = (line: string): void => void process.stdout.write(`${line}\n`);
const words = process.argv.slice(2);
const [name = "", ...unknown] = words.filter((word) => word !== "--free-plan");
const token = process.env.GITHUB_TOKEN;

if (!/^\w[\w-]*\/[\w.-]+$/.test(name) || unknown.length > 0 || !token) {
  print("Usage: GITHUB_TOKEN=$(gh auth token) npm run first-day -- OWNER/EMPTY_REPOSITORY [--free-plan]");
  process.exit(64);
}

// An exit removes the temporary home, which has the token.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.once(signal, () => process.exit(130));

print("This has run only against a simulated GitHub, so a failure may be a fault of this script.");
const target = {
  name,
  token,
  gitUrl: `https://github.com/${name}.git`,
  apiUrl: "https://api.github.com",
  pollMs: 10_000,
};
const node = { address: "127.0.0.1", listen: "127.0.0.1", asRoot: "sudo" };
process.exitCode = await tryFirstDay(target, { isFreePlan: words.includes("--free-plan"), node }, print).catch(
  (error) => {
    print(`Could not read ${name}: ${error.message}\nCheck its name, and that the token is its administrator's.`);
    return 2;
  },
);
