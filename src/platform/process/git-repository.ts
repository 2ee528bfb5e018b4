/**
 * @module Finds the repository of a configuration, and runs Git commands that read it.
 *
 * A repository's configuration can make Git run programs, such as filters and `core.fsmonitor`, or fetch missing objects.
 * Git therefore runs in an empty temporary repository that borrows only the index and the objects of the real one.
 * Source: gitrepository-layout(5), and the environment variables in git(1).
 */
import { once } from "node:events";
import { tmpdir } from "node:os";
import { join, relative, resolve } from "node:path";
import { findWorkingTree } from "../files/checkout-directories.ts";
import { makeDirectory } from "../files/make-directory.ts";
import { readRegularSync } from "../files/read-regular.ts";
import { mkdtempSync, rmSync, writeFileSync } from "../files/write.ts";
import { mayStartPrograms, startProgram } from "./start.ts";

/** The time limit for each Git command, in milliseconds. */
const timeout = 5000;

export interface GitRepository {
  readonly tree: string;
  /** The directory with `HEAD` and the index. */
  readonly own: string;
  /** The directory with the objects and branches, which linked working trees share. */
  readonly common: string;
  /** The ID of the checked-out commit. */
  readonly commit: string;
  /** The commits at which a shallow clone ends, one per line. It is empty for a complete clone. */
  readonly shallow: string;
}

/** Checks whether a string is the full ID of a Git object, and thus neither an option nor a revision expression. */
export const isObjectId = (text: string): boolean => /^(?:[0-9a-f]{40}|[0-9a-f]{64})$/.test(text);

/** Returns the repository that contains `directory`, or undefined if there is none or it has no commit. */
export function findGitRepository(directory: string): GitRepository | undefined {
  const tree = findWorkingTree(resolve(directory));
  if (tree === undefined) return undefined;
  const link = /^gitdir: (.+)$/.exec(readText(join(tree, ".git")))?.[1];
  const own = resolve(tree, link ?? ".git");
  const common = resolve(own, readText(join(own, "commondir")));
  const commit = readHead(own, common);
  return isObjectId(commit)
    ? { tree, own, common, commit, shallow: readText(join(common, "shallow")) }
    : undefined;
}

/** Reads a file without its final newline. The result is empty if the file cannot be read. */
function readText(path: string): string {
  try {
    return readRegularSync(path).toString("utf8").trimEnd();
  } catch {
    return "";
  }
}

/** Resolves `HEAD` without Git, because commands such as `state rm` may not start programs. */
function readHead(own: string, common: string): string {
  const head = readText(join(own, "HEAD"));
  const branch = /^ref: (refs\/(?!.*\.\.).+)$/.exec(head)?.[1];
  const findPacked = () =>
    readText(join(common, "packed-refs"))
      .split("\n")
      .find((line) => line.endsWith(` ${branch}`))
      ?.split(" ")[0];
  return branch === undefined ? head : readText(join(common, branch)) || (findPacked() ?? "");
}

/**
 * Returns the relative paths of the files and whole directories that Git ignores in a directory. Outside a repository,
 * the `.gitignore` files below the directory still count. The result is empty if Git fails.
 */
export async function listIgnoredPaths(directory: string): Promise<readonly string[]> {
  const repository = findGitRepository(directory) ?? { tree: findWorkingTree(directory) ?? directory };
  const prefix = join(relative(repository.tree, directory), "./").replace(/^\.\//, "");
  const args = ["ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory"];
  const output = await queryGit(repository, [...args, "--", prefix || "."]).catch(() => "");
  const paths = output.split("\0").map((path) => path.slice(prefix.length));
  // A project that is ignored as a whole, such as a separate clone, must not be empty.
  return paths.filter((path) => path !== "");
}

/**
 * Runs a Git command, and returns its standard output without the final newline.
 * @param repository with only a `tree`, the repository has no commits and an empty index
 * @param lines the lines of its standard input
 * @throws Error if programs are forbidden, or Git is missing, fails or exceeds its time limit
 */
export async function queryGit(
  repository: Pick<GitRepository, "tree"> & Partial<GitRepository>,
  args: readonly string[],
  lines: readonly string[] = [],
): Promise<string> {
  if (!mayStartPrograms()) throw new Error("programs are forbidden");
  const temporary = mkdtempSync(join(tmpdir(), "conn3x-git-"));
  const {
    tree,
    own = temporary,
    common = temporary,
    commit = "ref: refs/heads/main",
    shallow = "",
  } = repository;
  try {
    for (const name of ["refs", "info", "objects"]) makeDirectory(join(temporary, name));
    const format = commit.length === 64 ? "sha256" : "sha1";
    // Git sets this on file systems without modes, such as Windows drives in WSL, where every file would seem modified.
    const hasModes = !/^\s*filemode\s*=\s*false/im.test(readText(join(common, "config")));
    const files = {
      HEAD: commit,
      config: `[core]\nrepositoryformatversion = 1\nfsmonitor = false\nfilemode = ${hasModes}\n[extensions]\nobjectformat = ${format}`,
      "info/exclude": readText(join(common, "info/exclude")),
      ...(shallow !== "" && { shallow }),
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(temporary, name), `${text}\n`);
    const { PATH, HOME, XDG_CONFIG_HOME } = process.env;
    const git = startProgram("git", ["--no-optional-locks", "--literal-pathspecs", ...args], {
      cwd: temporary,
      env: {
        ...{ PATH, HOME, XDG_CONFIG_HOME },
        GIT_DIR: temporary,
        GIT_WORK_TREE: tree,
        GIT_INDEX_FILE: join(own, "index"),
        GIT_OBJECT_DIRECTORY: join(common, "objects"),
      },
      stdio: ["pipe", "pipe", "ignore"],
      signal: AbortSignal.timeout(timeout),
    });
    // If Git ends before it has read its input, the exit status reports the failure.
    git.stdin.on("error", () => {}).end(lines.map((line) => `${line}\n`).join(""));
    const chunks: Buffer[] = [];
    git.stdout.on("data", (chunk: Buffer) => chunks.push(chunk));
    const [status] = await once(git, "close");
    if (status !== 0) throw new Error(`git ${args[0]} failed`);
    return Buffer.concat(chunks).toString().replace(/\n$/, "");
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
}
