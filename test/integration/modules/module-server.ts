/** @module Real Git repositories and an HTTPS server on the loopback interface, from which tests download modules. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { dirname, join } from "node:path";
import { selfSignedCertificate } from "../../../src/platform/grpc/certificate.ts";

export type Files = Readonly<Record<string, string>>;

export function writeFiles(directory: string, files: Files): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
}

export const git = (directory: string, ...args: string[]): string =>
  execFileSync(
    "git",
    ["-C", directory, "-c", "user.name=test", "-c", "user.email=test@example.com", ...args],
    {
      encoding: "utf8",
      stdio: "pipe",
      env: { PATH: process.env.PATH },
    },
  ).trim();

/** Commits files to a repository, which is created if necessary, moves the tag there, and returns the commit ID. */
export function publish(repository: string, files: Files, tag = "v1"): string {
  mkdirSync(repository, { recursive: true });
  writeFiles(repository, files);
  git(repository, "init", "-q", "-b", "main");
  git(repository, "add", "-A");
  git(repository, "commit", "-q", "--allow-empty", "-m", "publish");
  git(repository, "tag", "-f", "-a", "-m", tag, tag);
  return git(repository, "rev-parse", "HEAD");
}

export interface ModuleServer {
  /** The host and port, such as `localhost:4711`. */
  readonly host: string;
  /** The variables that make Conn3x, Git and OpenTofu trust the server's certificate. */
  readonly env: Readonly<Record<string, string>>;
  /** The requests so far. `login` is `USER:PASSWORD`, or empty. */
  readonly requests: { readonly url: string; readonly login: string }[];
  /** Listeners that replace the default behaviour, keyed by path. */
  readonly routes: Map<string, RequestListener>;
  close(): void;
}

const localhostCertificate = selfSignedCertificate();

/** The login that the paths below `/private` require. */
export const privateLogin = "reader:s3cret/Pw";

/** Serves the files and Git repositories below a directory. By default, the certificate is for `localhost`. */
export async function startModuleServer(
  root: string,
  {
    certificatePem: cert,
    privateKeyPem: key,
  }: { readonly certificatePem: string; readonly privateKeyPem: string } = localhostCertificate,
): Promise<ModuleServer> {
  const requests: ModuleServer["requests"] = [];
  const routes: ModuleServer["routes"] = new Map();
  const server = createServer({ cert, key }, (request, response) => {
    const { pathname } = new URL(request.url!, "https://any");
    const login = String(Buffer.from(request.headers.authorization?.slice("Basic ".length) ?? "", "base64"));
    requests.push({ url: request.url!, login });
    if (routes.has(pathname)) routes.get(pathname)!(request, response);
    else if (pathname.startsWith("/private/") && login !== privateLogin)
      response.writeHead(401, { "WWW-Authenticate": 'Basic realm="modules"' }).end();
    else if (pathname.includes(".git/")) serveRepository(root, request, response);
    else if (existsSync(join(root, pathname))) response.end(readFileSync(join(root, pathname)));
    else response.writeHead(404).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  writeFiles(root, { "ca.pem": cert });
  const ca = join(root, "ca.pem");
  return {
    host: `localhost:${(server.address() as AddressInfo).port}`,
    env: { NODE_EXTRA_CA_CERTS: ca, GIT_SSL_CAINFO: ca, SSL_CERT_FILE: ca },
    requests,
    routes,
    close: () => server.close().closeAllConnections(),
  };
}

/** Runs git-http-backend(1) as a CGI program. */
function serveRepository(root: string, request: IncomingMessage, response: ServerResponse): void {
  const { pathname, search } = new URL(request.url!, "https://any");
  const backend = spawn("git", ["http-backend"], {
    stdio: ["pipe", "pipe", "ignore"],
    env: {
      PATH: process.env.PATH,
      GIT_PROJECT_ROOT: root,
      GIT_HTTP_EXPORT_ALL: "1",
      GIT_PROTOCOL: String(request.headers["git-protocol"] ?? ""),
      REQUEST_METHOD: request.method,
      PATH_INFO: pathname,
      QUERY_STRING: search.slice(1),
      CONTENT_TYPE: request.headers["content-type"],
      HTTP_CONTENT_ENCODING: request.headers["content-encoding"],
    },
  });
  request.pipe(backend.stdin.on("error", () => undefined));
  void backend.stdout.toArray().then((parts) => {
    const output = Buffer.concat(parts);
    const end = output.indexOf("\r\n\r\n");
    const lines = String(output.subarray(0, end)).split("\r\n");
    const { Status: status = "200", ...headers } = Object.fromEntries(lines.map((line) => line.split(": ")));
    response.writeHead(Number.parseInt(status, 10), headers).end(output.subarray(end + 4));
  });
}
