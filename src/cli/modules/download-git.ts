/**
 * @module Reads one commit of a Git repository, including its submodules. The files come straight from the object
 * database. Without a checkout, no hook or filter runs, and settings such as `core.autocrlf` cannot change the content.
 */
import { join } from "node:path";
import { type GitPackage, parseRemoteSource, withoutLogin } from "../../compiler/index.ts";
import { makeDirectory } from "../../platform/files/make-directory.ts";
import { makeRunDirectory } from "../../platform/files/run-directory.ts";
import { DownloadError } from "./download-error.ts";
import { createSizeLimit, type PackageEntry } from "./package-files.ts";
import { createGitRunner, type GitRunner } from "./run-git.ts";

/** The maximum number of submodules in a package, at any depth. */
const maxSubmodules = 100;

/** Checks whether a revision is a complete commit ID. Git never resolves one as the name of a tag or branch. */
export const isCommitId = (revision: string): boolean => /^[0-9a-f]{40}$/i.test(revision);

interface GitDownload {
  readonly directory: string;
  readonly count: (bytes: number) => void;
  readonly entries: (readonly [path: string, entry: PackageEntry])[];
  repositories: number;
}

/**
 * Downloads a package from a Git repository.
 *
 * @param pinned the commit to read instead of the one that the package's `ref` currently names
 * @throws DownloadError
 */
export async function downloadGit(
  { url, ref }: GitPackage,
  pinned: string | undefined,
): Promise<Pick<GitDownload, "entries"> & { readonly commit: string }> {
  using temporary = await makeRunDirectory();
  const download: GitDownload = {
    directory: temporary.path,
    count: createSizeLimit(),
    entries: [],
    repositories: 0,
  };
  const commit = await readRepository(url, pinned ?? ref ?? "HEAD", "", download);
  return { commit, entries: download.entries };
}

/** Adds the files of a revision to the download, with `prefix` before their paths, and returns the commit ID. */
async function readRepository(
  url: URL,
  revision: string,
  prefix: string,
  download: GitDownload,
): Promise<string> {
  if (download.repositories > maxSubmodules)
    throw new DownloadError(`The repository has more than ${maxSubmodules} submodules.`);
  const directory = join(download.directory, String(download.repositories++));
  makeDirectory(directory);
  const git = createGitRunner(directory, url);
  await readOutput(git, ["init", "--bare", "--quiet", "--template="]);
  const commit = await fetchCommit(git, url, revision);
  const tree = String(await readOutput(git, ["ls-tree", "-r", "-l", "-z", commit]))
    .split("\0")
    .flatMap((line) => {
      const [, mode, id = "", size, path = ""] = /^(\d+) \w+ (\w+) +(\S+)\t(.*)$/s.exec(line) ?? [];
      return mode === undefined ? [] : { mode, id, size: Number(size) || 0, path };
    });
  for (const { size } of tree) download.count(size);
  const blobs = tree.filter(({ mode }) => mode !== "160000");
  const output = await readOutput(git, ["cat-file", "--batch"], blobs.map(({ id }) => `${id}\n`).join(""));
  let offset = 0;
  for (const { mode, size, path } of blobs) {
    // Each object has a header line before it and a newline after it. Source: git-cat-file(1).
    const start = output.indexOf("\n", offset) + 1;
    const content = output.subarray(start, start + size);
    offset = start + size + 1;
    const entry =
      mode === "120000" ? { target: String(content) } : { content, isExecutable: mode === "100755" };
    download.entries.push([`${prefix}${path}`, entry]);
  }
  const submodules = tree.filter(({ mode }) => mode === "160000");
  const declarations = submodules.length === 0 ? undefined : await readSubmodules(git, commit);
  for (const { id, path } of submodules) {
    const declared = declarations?.get(path);
    // A nested repository that was committed by accident has no URL. It is reported as a broken link.
    if (declared === undefined) download.entries.push([`${prefix}${path}`, { target: "/" }]);
    else if (!declared.isDisabled)
      await readRepository(resolveSubmodule(url, path, declared.address), id, `${prefix}${path}/`, download);
  }
  return commit;
}

async function readOutput(git: GitRunner, args: readonly string[], input?: string): Promise<Buffer> {
  const { isSuccess, stdout, message } = await git(args, input);
  if (!isSuccess) throw new DownloadError(`"git ${args[0]}" failed:\n${message}`);
  return stdout;
}

/** Fetches a tag, branch or commit, and returns the commit ID. As in OpenTofu, a tag takes precedence over a branch. */
async function fetchCommit(git: GitRunner, url: URL, revision: string): Promise<string> {
  const remote = url.protocol === "ssh:" ? url.href : withoutLogin(url).href;
  const fetch = (options: readonly string[], ...refspecs: string[]) =>
    git([
      "fetch",
      "--progress",
      "--no-tags",
      "--no-recurse-submodules",
      ...options,
      "--",
      remote,
      ...refspecs,
    ]);
  const resolve = async (name: string) =>
    String((await git(["rev-parse", "--verify", "--quiet", `${name}^{commit}`])).stdout).trim();
  if ((await fetch(["--depth=1"], revision)).isSuccess) {
    const commit = await resolve("FETCH_HEAD");
    if (commit !== "") return commit;
  }
  // An abbreviated commit ID needs the whole history. Some servers also refuse shallow fetches or requests by commit.
  const head = revision === "HEAD" ? ["+HEAD:refs/remotes/origin/HEAD"] : [];
  const { isSuccess, message } = await fetch(
    [],
    "+refs/heads/*:refs/remotes/origin/*",
    "+refs/tags/*:refs/tags/*",
    ...head,
  );
  if (!isSuccess)
    throw new DownloadError(
      `Git reported:\n${message}\nGit cannot prompt here. Check that "git ls-remote ${remote}" works without any input.`,
    );
  // A server could name a branch after a commit ID, to substitute other content for that commit.
  const isCommit = isCommitId(revision);
  const commit =
    (await resolve(revision)) ||
    (isCommit ? "" : await resolve(`origin/${revision.replace(/^refs\/heads\//, "")}`));
  if (commit !== "") return commit;
  throw new DownloadError(
    isCommit
      ? `${remote} does not contain the commit ${revision}. If the commit is pinned and the history was rewritten, review the change and run "conn3x init -upgrade".`
      : `${remote} has no tag, branch or commit named "${revision}". Correct the parameter "ref".`,
  );
}

interface Submodule {
  readonly address: string | undefined;
  /** Whether it has `update = none`, with which a recursive clone skips it. Source: gitmodules(5). */
  readonly isDisabled: boolean;
}

/** Returns the submodules in the `.gitmodules` file of a commit, keyed by path. */
async function readSubmodules(git: GitRunner, commit: string): Promise<ReadonlyMap<string, Submodule>> {
  const { stdout } = await git(["config", "--no-includes", `--blob=${commit}:.gitmodules`, "--list", "-z"]);
  const settings = new Map(
    String(stdout)
      .split("\0")
      .map((line) => line.split("\n") as [string, string]),
  );
  return new Map(
    [...settings]
      .filter(([key]) => key.endsWith(".path"))
      .map(([key, path]) => {
        const get = (name: string) => settings.get(key.replace(/path$/, name));
        return [path, { address: get("url"), isDisabled: get("update") === "none" }];
      }),
  );
}

/** Returns the URL of a submodule. Only a repository on this machine may refer to another one on this machine. */
function resolveSubmodule(parent: URL, path: string, address = ""): URL {
  const isRelative = /^\.\.?\//.test(address);
  const parsed = parseRemoteSource(
    `git::${isRelative ? new URL(address, `${parent.href.replace(/\/$/, "")}/`).href : address}`,
  );
  if ("package" in parsed && (parsed.package.url.protocol !== "file:" || parent.protocol === "file:"))
    return parsed.package.url;
  throw new DownloadError(
    `The submodule ${JSON.stringify(path)} needs an HTTPS, SSH or relative URL in .gitmodules. Report this to the module's author.`,
  );
}
