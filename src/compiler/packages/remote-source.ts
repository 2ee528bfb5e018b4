/**
 * @module Parses the module sources that `conn3x init` downloads: Git repositories and archives on HTTPS servers.
 * A source consists of a package, which is the whole repository or archive, and a subdirectory.
 * Source: https://opentofu.org/docs/language/modules/sources/
 */
import { hash } from "node:crypto";
import { posix } from "node:path";

interface PackageLocation {
  /** The canonical form of the package's source, without credentials. It is the key in the lock file. */
  readonly address: string;
  /** The URL to download, without the parameters that OpenTofu interprets. It may contain credentials. */
  readonly url: URL;
}

export interface GitPackage extends PackageLocation {
  readonly kind: "git";
  /** The tag, branch or commit. Undefined selects the default branch. */
  readonly ref: string | undefined;
}

export interface HttpPackage extends PackageLocation {
  readonly kind: "http";
  /** The type of the archive. If it is undefined, the URL responds with the module's real source. */
  readonly format: "zip" | "tar.gz" | undefined;
  /** The expected hash of the archive, with the digest in lowercase hexadecimal. */
  readonly checksum: { readonly algorithm: string; readonly digest: string } | undefined;
}

export type ModulePackage = GitPackage | HttpPackage;

export interface RemoteSource {
  readonly package: ModulePackage;
  /** The module's directory in the package, which may contain `*`. It is `.` for the package's root. */
  readonly subdirectory: string;
}

/** A source that Conn3x does not download. */
interface RejectedSource {
  /** Whether the source is malformed or unsafe. Otherwise, an external engine may be able to download it. */
  readonly isInvalid: boolean;
  /** A sentence that explains the rejection and contains no part of the source. */
  readonly reason: string;
}

const invalid = (reason: string): RejectedSource => ({ isInvalid: true, reason });
const unsupported = (reason: string): RejectedSource => ({ isInvalid: false, reason });
const otherSource = unsupported(
  "The embedded engine downloads modules only from Git repositories and HTTPS archives.",
);
const unencrypted = unsupported(
  "The embedded engine does not download modules over unencrypted connections.",
);

/** Parses a module source that is not a local path. */
export function parseRemoteSource(source: string): RemoteSource | RejectedSource {
  const [, forced, rest = ""] = /^(?:([A-Za-z0-9]+)::)?(.*)$/s.exec(source)!;
  if (forced !== undefined && forced !== "git") return otherSource;
  const [, base = "", written = "", query = ""] = /^((?:[^?]*?:\/\/)?[^?]*?)(?:\/\/([^?]*))?(\?.*)?$/s.exec(
    rest,
  )!;
  const shorthand = expandShorthand(base, forced === "git");
  const isGit = forced === "git" || shorthand !== undefined;
  const text = shorthand?.url ?? base;
  if (!isGit && !/^https?:\/\//i.test(text)) return otherSource;
  if (/[\p{Cc}\\]/u.test(source) || !/^[a-z+]+:\/\//i.test(text) || !URL.canParse(text + query))
    return invalid(
      'The source is not a valid URL. Write a Git source as "git::https://HOST/PATH", "git::ssh://USER@HOST/PATH" or "git@HOST:PATH".',
    );
  const subdirectory = posix.join(".", shorthand?.subdirectory ?? "", written).replace(/\/$/, "");
  if (subdirectory.split("/")[0] === "..")
    return invalid("The subdirectory leads outside the module package.");
  const url = new URL(text + query);
  url.hash = "";
  const parsed = isGit ? parseGitPackage(url) : parseHttpPackage(url);
  return "reason" in parsed ? parsed : { package: parsed, subdirectory };
}

function expandShorthand(base: string, isGit: boolean): { url: string; subdirectory?: string } | undefined {
  const [, repository, subdirectory = ""] =
    /^((?:github\.com|bitbucket\.org)\/[^/]+\/[^/]+?)(?:\.git)?(?:\/(.*))?$/s.exec(base) ?? [];
  if (repository !== undefined) return { url: `https://${repository}.git`, subdirectory };
  // Unlike Git, OpenTofu treats the path of the scp-like form as absolute.
  const [, host, path] = /^git@([^:/]+):\/?(.+)$/s.exec(base) ?? [];
  if (host !== undefined) return { url: `ssh://git@${host}/${path}` };
  return isGit && base.startsWith("/") ? { url: `file://${base}` } : undefined;
}

function parseGitPackage(url: URL): GitPackage | RejectedSource {
  if (url.protocol === "http:" || url.protocol === "git:") return unencrypted;
  if (!["https:", "ssh:", "file:"].includes(url.protocol))
    return unsupported("The embedded engine supports only https://, ssh:// and file:// in a Git source.");
  const ref = takeParameter(url, "ref");
  // Only one commit is ever needed, so the depth has no effect.
  takeParameter(url, "depth");
  if (url.search !== "")
    return unsupported('The embedded engine supports only the parameters "ref" and "depth" in a Git source.');
  // Git would read such a name as an option, a refspec or a revision expression. Source: git-check-ref-format(1).
  if (ref !== undefined && /^[-+]|[\p{Cc} ~^:?*[\\]|\.\.|@\{/u.test(ref))
    return invalid('The parameter "ref" must be the name of a tag or branch, or a commit ID.');
  const isSsh = url.protocol === "ssh:";
  if (isSsh && !(/^(?:\w(?:[\w.+-]|%40)*)?$/.test(url.username) && /^[\w[][\w.:\]-]*$/.test(url.hostname)))
    return invalid("The SSH user or host name contains characters that are not allowed.");
  if (isSsh && url.password !== "")
    return invalid("An SSH URL cannot contain a password. Log in with a key.");
  const location = isSsh ? url.href : withoutLogin(url).href;
  return { kind: "git", url, ref, address: `git::${location}${formatQuery({ ref })}` };
}

const archiveFormats: ReadonlyMap<string, HttpPackage["format"]> = new Map([
  ["zip", "zip"],
  ["tar.gz", "tar.gz"],
  ["tgz", "tar.gz"],
]);

/** The hash algorithms of the `checksum` parameter, keyed by the length of their hexadecimal digests. */
const algorithms: Readonly<Record<number, string>> = { 32: "md5", 40: "sha1", 64: "sha256", 128: "sha512" };

function parseHttpPackage(url: URL): HttpPackage | RejectedSource {
  if (url.protocol !== "https:") return unencrypted;
  const archive = takeParameter(url, "archive");
  const type = archive ?? /\.(zip|tar\.gz|t?gz|t?bz2|t?xz)$/.exec(url.pathname)?.[1];
  const format = archiveFormats.get(type ?? "");
  if (format === undefined && type !== undefined && !/^(?:0|f|false)$/i.test(type))
    return unsupported("The embedded engine extracts only .zip, .tar.gz and .tgz archives.");
  const written = takeParameter(url, "checksum");
  if (written?.startsWith("file:"))
    return unsupported("The embedded engine does not read the checksum of an archive from a file.");
  const [, named, digest = ""] = /^(?:(\w+):)?([0-9a-f]+)$/.exec(written?.toLowerCase() ?? "") ?? [];
  const algorithm = algorithms[digest.length];
  if (written !== undefined && (algorithm === undefined || (named ?? algorithm) !== algorithm))
    return invalid('Write the parameter "checksum" as TYPE:HEX, where TYPE is md5, sha1, sha256 or sha512.');
  if (written !== undefined && format === undefined)
    return invalid('The parameter "checksum" requires an archive. Add archive=zip or archive=tar.gz.');
  // The other parameters select the content, but they may include a token.
  const parameters = url.search && hash("sha256", url.search).slice(0, 12);
  const query = formatQuery({ archive, checksum: written, parameters });
  return {
    kind: "http",
    url,
    format,
    checksum: algorithm === undefined ? undefined : { algorithm, digest },
    address: `${url.origin}${url.pathname}${query}`,
  };
}

/** Removes a query parameter and returns its value. The others keep their spelling, because a signature may cover it. */
function takeParameter(url: URL, name: string): string | undefined {
  const value = url.searchParams.get(name) || undefined;
  const parts = url.search.slice(1).split("&");
  url.search = parts.filter((part) => part.split("=")[0] !== name).join("&");
  return value;
}

function formatQuery(parameters: Readonly<Record<string, string | undefined>>): string {
  const encode = (value: string) => value.replace(/[%&#+]/g, encodeURIComponent);
  const parts = Object.entries(parameters).flatMap(([name, value]) =>
    value ? `${name}=${encode(value)}` : [],
  );
  return parts.length === 0 ? "" : `?${parts.join("&")}`;
}

/** Returns a copy of a URL without its user name and password. */
export const withoutLogin = (url: URL): URL => Object.assign(new URL(url), { username: "", password: "" });

/**
 * Returns any module source with its possible credentials replaced by `…`. These are the password, the user name of an
 * HTTP URL, which is often a token, and the values of unknown query parameters.
 */
export const maskSourceCredentials = (source: string): string =>
  source
    // A password with an unescaped slash makes the URL invalid, and the error would quote it.
    .replace(/(:\/\/[^/:@[]*:)(?!\d+\/)[^/@]*\/[^@]*@/, "$1…@")
    .replace(/(https?:\/\/)[^/]*@|(:\/\/[^/:@]*:)[^/]*@/i, "$1$2…@")
    .replace(/([?&](?!(?:ref|depth|archive|checksum)=)(?:[^=&]*=)?)[^&]+/g, "$1…");

/**
 * Checks whether a name matches one component of a source's subdirectory, in which `*` matches any text. A server can
 * choose both strings, so this avoids a regular expression, whose backtracking could take exponential time.
 */
export function matchesComponent(pattern: string, name: string): boolean {
  const [first = "", ...middle] = pattern.split("*");
  const last = middle.pop();
  if (last === undefined) return name === first;
  if (!name.startsWith(first)) return false;
  let position = first.length;
  for (const text of middle) {
    const found = name.indexOf(text, position);
    if (found === -1) return false;
    position = found + text.length;
  }
  return name.slice(position).endsWith(last);
}
