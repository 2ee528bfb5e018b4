/**
 * @module Determines the checked-out commit, and whether the working tree differs from it.
 *
 * A repository's configuration can make `git status` run programs, such as filters and `core.fsmonitor`. Git therefore
 * runs in an empty temporary repository that borrows only the index and the objects of the real one.
 * Source: gitrepository-layout(5), and the environment variables in git(1).
 */
import { once } from "node:events";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { findWorkingTree } from "../../platform/files/checkout-directories.ts";
import { makeDirectory } from "../../platform/files/make-directory.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import { mkdtempSync, rmSync, writeFileSync } from "../../platform/files/write.ts";
import { mayStartPrograms, startProgram } from "../../platform/process/start.ts";
import type { RunSummary } from "./run-record.ts";

/** The time limit for `git status`, in milliseconds. */
const timeout = 5000;

interface Repository {
  readonly tree: string;
  /** The directory with `HEAD` and the index. */
  readonly own: string;
  /** The directory with the objects and branches, which linked working trees share. */
  readonly common: string;
}

/**
 * Returns the commit of the repository that contains `directory`, or undefined if there is none. `dirty` is omitted if
 * Git cannot be run. This function never rejects.
 */
export async function readGitStatus(directory: string): Promise<RunSummary["git"]> {
  const tree = findWorkingTree(resolve(directory));
  if (tree === undefined) return undefined;
  const link = /^gitdir: (.+)$/.exec(readText(join(tree, ".git")))?.[1];
  const own = resolve(tree, link ?? ".git");
  const repository = { tree, own, common: resolve(own, readText(join(own, "commondir"))) };
  const commit = readCommit(repository);
  if (commit === undefined) return undefined;
  const dirty = mayStartPrograms() ? await isDirty(repository, commit).catch(() => undefined) : undefined;
  return { commit, ...(dirty !== undefined && { dirty }) };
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
function readCommit({ own, common }: Repository): string | undefined {
  const head = readText(join(own, "HEAD"));
  const branch = /^ref: (refs\/(?!.*\.\.).+)$/.exec(head)?.[1];
  const findPacked = () =>
    readText(join(common, "packed-refs"))
      .split("\n")
      .find((line) => line.endsWith(` ${branch}`))
      ?.split(" ")[0];
  const commit = branch === undefined ? head : readText(join(common, branch)) || findPacked();
  return /^(?:[0-9a-f]{40}|[0-9a-f]{64})$/.test(commit ?? "") ? commit : undefined;
}

async function isDirty({ tree, own, common }: Repository, commit: string): Promise<boolean | undefined> {
  const temporary = mkdtempSync(join(tmpdir(), "conn3x-git-"));
  try {
    for (const name of ["refs", "info"]) makeDirectory(join(temporary, name));
    const format = commit.length === 64 ? "sha256" : "sha1";
    const files = {
      HEAD: commit,
      config: `[core]\nrepositoryformatversion = 1\nfsmonitor = false\n[extensions]\nobjectformat = ${format}`,
      "info/exclude": readText(join(common, "info/exclude")),
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(temporary, name), `${text}\n`);
    const { PATH, HOME, XDG_CONFIG_HOME } = process.env;
    // With `--ignore-submodules=dirty`, Git starts no process in a submodule, which has its own configuration.
    const options = [
      "--porcelain",
      "-z",
      "--no-renames",
      "--untracked-files=normal",
      "--ignore-submodules=dirty",
    ];
    const git = startProgram("git", ["--no-optional-locks", "status", ...options], {
      cwd: temporary,
      env: {
        ...{ PATH, HOME, XDG_CONFIG_HOME },
        GIT_DIR: temporary,
        GIT_WORK_TREE: tree,
        GIT_INDEX_FILE: join(own, "index"),
        GIT_OBJECT_DIRECTORY: join(common, "objects"),
      },
      stdio: ["ignore", "pipe", "ignore"],
      signal: AbortSignal.timeout(timeout),
    });
    const chunks: Buffer[] = [];
    git.stdout.on("data", (chunk: Buffer) => chunks.push(chunk));
    const [status] = await once(git, "close");
    return status === 0 ? Buffer.concat(chunks).toString().split("\0").some(isEdit) : undefined;
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
}

/**
 * Checks whether an entry of `git status` makes the tree dirty. Files that a run writes itself do not count. Untracked
 * files count only if they are loaded automatically, so that a saved plan or a log does not count.
 */
function isEdit(entry: string): boolean {
  if (entry === "" || /\.tfstate(?:\.|$)|(?:\.circuit|conn3x_override)\.tf(?:\.json)?$/.test(entry))
    return false;
  return !entry.startsWith("??") || /\.(?:circuit\.hcl|tf|tofu|tfvars)(?:\.json)?$/.test(entry);
}
