import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { type Answer, refused } from "./answers.ts";
import { type Operation, operationOf, requestProblems, responseProblems } from "./contract.ts";
import { type Call, ROUTES } from "./routes.ts";
import type { Token, World } from "./world.ts";

/**
 * A fault for the next requests of one operation, named by its id in GitHub's description, such as
 * `issues/create-comment`.
 */
export interface Fault {
  readonly on: string;
  /** How many requests are affected. The default is 1. */
  readonly times?: number;
  /**
   * `reset` drops the connection before the operation and `lost` after it. `truncated` sends half of the response, and
   * `silent` sends none.
   */
  readonly kind: "reset" | "lost" | "truncated" | "silent" | "answer";
  /** The response of an `answer` fault. With `done`, the operation is performed first. */
  readonly status?: number;
  readonly message?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly done?: boolean;
}

export interface GitHubServer {
  readonly url: string;
  readonly world: World;
  /** The operation id of each request, in order. */
  readonly requests: readonly string[];
  fault(fault: Fault): void;
  /** Stops the server, and throws if any request or response violated GitHub's description. */
  close(): Promise<void>;
}

const WRITES_A_MINUTE = 80;
/** The version that the description is for. Without the header, GitHub chooses one. */
const API_VERSION = "2022-11-28";

/**
 * Starts a fake of GitHub's REST API for one repository on a free port. It never waits, and takes its time from
 * `world.now`.
 */
export async function startGitHub(world: World): Promise<GitHubServer> {
  const violations: string[] = [];
  const requests: string[] = [];
  const faults: { fault: Fault; left: number }[] = [];
  const limits = new Limits(world);

  async function handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const url = new URL(request.url ?? "/", `http://${request.headers.host}`);
    const { pathname } = url;
    const operation = operationOf(request.method ?? "", pathname);
    if (operation === undefined) {
      violations.push(`${request.method} ${pathname} is not described`);
      return send(response, refused(404, "Not Found"), {});
    }
    requests.push(operation.id);
    violations.push(...versionProblems(operation, request));
    const raw = await text(request);
    const due = faults.find((one) => one.fault.on === operation.id && one.left > 0);
    if (due !== undefined) due.left -= 1;
    const fault = due?.fault;
    if (fault?.kind === "silent") return undefined;
    if (fault?.kind === "reset") return void request.socket.destroy();
    if (fault?.kind === "answer" && fault.done !== true) return troubled(response, fault);

    const { answer, headers } = answered(operation, url, raw, request.headers.authorization);
    if (fault?.kind === "lost") return void request.socket.destroy();
    if (fault?.kind === "answer") return troubled(response, fault);
    if (fault?.kind === "truncated") return half(response, answer);
    send(response, answer, headers);
  }

  function answered(operation: Operation, url: URL, raw: string, authorization: string | undefined) {
    const { searchParams: query } = url;
    const token = tokenOf(world, authorization);
    if (token === undefined) return { answer: refused(401, "Bad credentials"), headers: {} };
    const limited = limits.refusal(operation.method);
    if (limited !== undefined) return limited;
    const body = raw === "" ? undefined : JSON.parse(raw);
    const problems = requestProblems(operation, query, body);
    violations.push(...problems.map((one) => `request ${operation.id}: ${one}`));
    if (problems.length > 0) return { answer: refused(422, problems.join("; ")), headers: {} };
    const whole = perform({ world, operation, query, body, token });
    const { answer, headers } = paged(whole, url);
    if (answer.status !== 204) {
      violations.push(
        ...responseProblems(operation, answer.status, answer.data).map((one) => `answer ${operation.id}: ${one}`),
      );
    }
    const scopes = token.scopes && { "x-oauth-scopes": token.scopes.join(", ") };
    return { answer, headers: { ...limits.headers(), ...scopes, ...headers } };
  }

  const server = createServer((request, response) => {
    handle(request, response).catch((error: unknown) => {
      violations.push(`the server broke: ${String(error)}`);
      request.socket.destroy();
    });
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${port}`,
    world,
    requests,
    fault: (fault) => void faults.push({ fault, left: fault.times ?? 1 }),
    async close() {
      server.closeAllConnections();
      server.close();
      await once(server, "close");
      if (violations.length > 0) throw new Error(`not as GitHub describes it:\n${[...new Set(violations)].join("\n")}`);
    },
  };
}

function versionProblems({ id }: Operation, { headers }: IncomingMessage): string[] {
  const isPinned = headers["x-github-api-version"] === API_VERSION;
  return isPinned || !headers["user-agent"]?.startsWith("rollcall")
    ? []
    : [`${id} does not ask for version ${API_VERSION}`];
}

const PAID_OPERATIONS = /ruleset|branch-rules|branch-protection|actions-polic|create-or-update-environment/;

function perform(call: Call): Answer {
  const { world, operation, token } = call;
  const isHidden =
    operation.path.owner !== world.owner || (world.isPrivate && token.scopes?.includes("repo") === false);
  if (operation.id !== "users/get-authenticated" && isHidden) return refused(404, "Not Found");
  if (world.isFreePlan && world.isPrivate && PAID_OPERATIONS.test(operation.id))
    return refused(403, "Upgrade to GitHub Pro or make this repository public to enable this feature.");

  const route = ROUTES[call.operation.id];
  if (route === undefined) throw new Error(`${call.operation.id} is described, but the server does not play it`);
  if (route.needs.length > 0 && !route.needs.some((need) => allows(call.token, need))) {
    return refused(403, "Resource not accessible by integration");
  }
  return route.answer(call);
}

function allows(token: Token, need: string): boolean {
  return token.permissions.includes(need) || token.permissions.includes(need.replace(/:read$/, ":write"));
}

function tokenOf(world: World, authorization: string | undefined): Token | undefined {
  const token = world.tokens.get(/^(?:Bearer|token) (\S+)$/.exec(authorization ?? "")?.[1] ?? "");
  return token !== undefined && token.expiresAt > world.now ? token : undefined;
}

function paged(answer: Answer, url: URL): { answer: Answer; headers: Record<string, string> } {
  if (answer.list === undefined) return { answer, headers: {} };
  const size = Math.min(100, Number(url.searchParams.get("per_page") ?? 30));
  const page = Number(url.searchParams.get("page") ?? 1);
  const last = Math.max(1, Math.ceil(answer.list.length / size));
  const part = answer.list.slice((page - 1) * size, page * size);
  const data = answer.key === undefined ? part : { total_count: answer.list.length, [answer.key]: part };
  const link = (to: number, rel: string) => {
    const other = new URL(url);
    other.searchParams.set("page", String(to));
    return `<${other}>; rel="${rel}"`;
  };
  const links = page < last ? [link(page + 1, "next"), link(last, "last")] : page > 1 ? [link(page - 1, "prev")] : [];
  return { answer: { status: answer.status, data }, headers: links.length > 0 ? { link: links.join(", ") } : {} };
}

/** GitHub's limits for a workflow token: 1,000 requests an hour and 80 writes a minute. */
class Limits {
  private used = 0;
  private resetAt: number;
  private writes: number[] = [];
  private readonly world: World;

  constructor(world: World) {
    this.world = world;
    this.resetAt = world.now + 3_600_000;
  }

  headers(): Record<string, string> {
    return {
      "x-ratelimit-limit": String(this.world.hourLimit),
      "x-ratelimit-remaining": String(Math.max(0, this.world.hourLimit - this.used)),
      "x-ratelimit-reset": String(Math.ceil(this.resetAt / 1000)),
    };
  }

  refusal(method: string): { answer: Answer; headers: Record<string, string> } | undefined {
    const { now } = this.world;
    if (now >= this.resetAt) {
      this.used = 0;
      this.resetAt = now + 3_600_000;
    }
    if (this.used >= this.world.hourLimit)
      return { answer: refused(403, "API rate limit exceeded for installation."), headers: this.headers() };
    this.used += 1;
    if (method === "GET") return undefined;
    this.writes = this.writes.filter((at) => at > now - 60_000);
    if (this.writes.length >= WRITES_A_MINUTE) {
      const answer = refused(
        403,
        "You have exceeded a secondary rate limit. Please wait a few minutes before you try again.",
      );
      return { answer, headers: { ...this.headers(), "retry-after": "60" } };
    }
    this.writes.push(now);
    return undefined;
  }
}

function send(response: ServerResponse, answer: Answer, headers: Readonly<Record<string, string>>): void {
  const type = answer.data === undefined ? {} : { "content-type": "application/json; charset=utf-8" };
  response.writeHead(answer.status, { ...type, ...headers });
  response.end(answer.data === undefined ? undefined : JSON.stringify(answer.data));
}

function troubled(response: ServerResponse, fault: Fault): void {
  send(response, refused(fault.status ?? 502, fault.message ?? "Server Error"), fault.headers ?? {});
}

function half(response: ServerResponse, answer: Answer): void {
  const whole = JSON.stringify(answer.data);
  response.writeHead(answer.status, { "content-type": "application/json", "content-length": Buffer.byteLength(whole) });
  response.write(whole.slice(0, whole.length / 2), () => response.destroy());
}
