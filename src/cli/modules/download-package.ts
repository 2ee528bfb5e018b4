/** @module Downloads a module package from a Git repository or an HTTPS server into memory. */
import { hash } from "node:crypto";
import {
  type HttpPackage,
  type ModulePackage,
  matchesComponent,
  parseRemoteSource,
} from "../../compiler/index.ts";
import { sendHttpRequest } from "../../platform/http/http-client.ts";
import { HttpError } from "../../platform/http/http-error.ts";
import type { HttpResponse } from "../../platform/http/http-message.ts";
import { DownloadError } from "./download-error.ts";
import { downloadGit, isCommitId } from "./download-git.ts";
import { withNetrcLogin } from "./netrc.ts";
import { maxPackageSize, type ResolvedFiles, resolveEntries } from "./package-files.ts";
import { readArchive } from "./read-archive.ts";

/** The time limit for one download, in milliseconds. */
const timeLimit = 600_000;

/** The maximum number of `X-Terraform-Get` redirections, as in OpenTofu. */
const maxRedirections = 10;

export interface DownloadOptions {
  /** The pinned commit, if there is one. */
  readonly commit: string | undefined;
  /** Whether `-no-exec` forbids starting Git. */
  readonly isGitForbidden: boolean;
}

export interface DownloadedPackage extends ResolvedFiles {
  readonly commit?: string;
}

/**
 * Downloads a package.
 *
 * @throws DownloadError
 */
export async function downloadPackage(
  wanted: ModulePackage,
  options: DownloadOptions,
  redirections = 0,
): Promise<DownloadedPackage> {
  if (wanted.kind === "git") {
    if (options.isGitForbidden)
      throw new DownloadError(
        'The download needs the program git, which -no-exec forbids. Run "conn3x init" without that option.',
      );
    // A lock file cannot override a commit that the configuration names.
    const isCommit = isCommitId(wanted.ref ?? "");
    const { commit, entries } = await downloadGit(wanted, isCommit ? undefined : options.commit);
    return { ...resolveEntries(entries), commit };
  }
  if (wanted.format === undefined) return followRedirection(wanted, options, redirections);
  const { body } = await request(wanted.url);
  verifyChecksum(body, wanted);
  return resolveEntries(await readArchive(body, wanted.format));
}

async function request(url: URL): Promise<HttpResponse> {
  const response = await sendHttpRequest(
    { method: "GET", url: await withNetrcLogin(url) },
    { timeLimit, maxResponseBytes: maxPackageSize, followsRedirects: true },
  ).catch((error: unknown) => {
    throw error instanceof HttpError
      ? new DownloadError(`The request to ${url.host} failed: ${error.message}.`)
      : error;
  });
  const { status } = response;
  // A response with the header X-Terraform-Get needs no body.
  if (status === 200 || status === 204) return response;
  const advice = [401, 403].includes(status)
    ? `Check the login for "machine ${url.host}" in ~/.netrc.`
    : status >= 500
      ? "Try again later."
      : "Check the URL, and the login in ~/.netrc if the module is private.";
  throw new DownloadError(`${url.host} responded with HTTP status ${status}. ${advice}`);
}

function verifyChecksum(archive: Buffer, { checksum }: HttpPackage): void {
  if (checksum === undefined) return;
  const { algorithm, digest } = checksum;
  const found = hash(algorithm, archive);
  if (found !== digest)
    throw new DownloadError(
      `The archive does not match the parameter "checksum".\n  found:    ${algorithm}:${found}\n  expected: ${algorithm}:${digest}\nFind out why the archive has changed before you update the source.`,
    );
}

/** Downloads the source that a server names in the header `X-Terraform-Get` or in the meta tag `terraform-get`. */
async function followRedirection(
  { url }: HttpPackage,
  options: DownloadOptions,
  redirections: number,
): Promise<DownloadedPackage> {
  if (redirections === maxRedirections) throw new DownloadError("The server redirected too many times.");
  const query = new URL(url);
  query.search += `${query.search === "" ? "" : "&"}terraform-get=1`;
  const { headers, body } = await request(query);
  const [tag] = /<meta\s[^<>]*name=["']?terraform-get\b[^<>]*>/i.exec(String(body.subarray(0, 65_536))) ?? [];
  const inTag = /\scontent=(["'])(.*?)\1/i.exec(tag ?? "")?.[2]?.replaceAll("&amp;", "&");
  const source = headers["x-terraform-get"] ?? inTag;
  if (typeof source !== "string")
    throw new DownloadError(
      'The response has no X-Terraform-Get header. If the URL is an archive, add "?archive=zip" or "?archive=tar.gz". If it is a Git repository, put "git::" before it.',
    );
  const parsed = parseRemoteSource(source);
  if ("reason" in parsed || parsed.package.url.protocol === "file:")
    throw new DownloadError(
      `The server redirected to a source that Conn3x does not download. ${"reason" in parsed ? parsed.reason : "The source is a repository on this machine."}`,
    );
  const downloaded = await downloadPackage(parsed.package, options, redirections + 1);
  return parsed.subdirectory === "." ? downloaded : selectSubdirectory(downloaded, parsed.subdirectory);
}

/** Makes a subdirectory the root of a package. */
function selectSubdirectory(downloaded: DownloadedPackage, pattern: string): DownloadedPackage {
  const parts = pattern.split("/");
  const prefixes = new Set(
    [...downloaded.files.keys()]
      .map((path) => path.split("/"))
      .filter(
        (names) => names.length > parts.length && parts.every((part, i) => matchesComponent(part, names[i]!)),
      )
      .map((names) => `${names.slice(0, parts.length).join("/")}/`),
  );
  const [prefix] = prefixes;
  if (prefix === undefined || prefixes.size > 1)
    throw new DownloadError(
      `The server redirected to the subdirectory ${JSON.stringify(pattern)}, which matches ${prefixes.size} directories of the package.`,
    );
  const files = [...downloaded.files].filter(([path]) => path.startsWith(prefix));
  return { ...downloaded, files: new Map(files.map(([path, file]) => [path.slice(prefix.length), file])) };
}
