/**
 * @module Makes a worker fail when it reads a path that the client had but did not bundle. Otherwise, a `tree` step or
 * `fileset` would take the path for deleted, and the plan would differ from a local one.
 */
import { dirname, join } from "node:path";
import { notBundledCode, setReadFilter } from "../../platform/files/file-access-boundary.ts";
import { isInside, resolvePath, systemError } from "../../platform/files/resolve-path.ts";
import { ignoreFile } from "./ignore-rules.ts";

const explanations = {
  ignored: `${ignoreFile} excludes it (include it with a line "!NAME" there, or add it to the "exclude" of a tree)`,
  "working-file": `it is a state, a plan or a working directory (include it with a line "!NAME" in ${ignoreFile})`,
  "variables-file": `it is a variables file (include it with a line "!NAME" in ${ignoreFile})`,
  "private-key":
    "it contains a private key (encrypt it with sops, or use the absolute path of a file on the workers)",
  "special-file": "it is not a regular file",
} as const;

export type OmissionReason = keyof typeof explanations;

/** The parts of the client's file system that a bundle reproduces. Paths are relative to the base of the archive. */
export interface BundleCoverage {
  /** The files and directories that are complete, apart from the omitted paths. */
  readonly roots: readonly string[];
  readonly omitted: readonly (readonly [path: string, reason: OmissionReason])[];
}

/** The location of the extracted files. Both paths are absolute and contain no symbolic links. */
export interface ExtractedFiles extends BundleCoverage {
  /** The directory that stands for the root of the client's file system. */
  readonly top: string;
  /** The directory that holds the archive's entries. */
  readonly base: string;
}

const outsideExplanation = `it is outside the configuration directory and its modules (include it with a line such as "!../files" in ${ignoreFile})`;

/**
 * Makes this process refuse to read the client's paths that are not in the bundle. The worker's own files stay readable.
 * It replaces the guard of an earlier bundle.
 */
export function filterBundleReads({ top, base, roots, omitted }: ExtractedFiles): void {
  const reasons = new Map<string, string | undefined>([
    [top, outsideExplanation],
    ...roots.map((path) => [join(base, path), undefined] as const),
    ...omitted.map(([path, reason]) => [join(base, path), explanations[reason]] as const),
  ]);
  const explain = (path: string): string | undefined =>
    reasons.has(path) ? reasons.get(path) : explain(dirname(path));
  setReadFilter((path) => {
    const { target, links } = resolvePath(path);
    const leavesThroughLink = !isInside(target, top) && links.some((link) => isInside(link, top));
    const linkExplanation = leavesThroughLink ? "a symbolic link leads to a file on the client" : undefined;
    const explanation = isInside(target, top) ? explain(target) : linkExplanation;
    if (explanation === undefined) return;
    const message = `the path is not in the run's bundle, because ${explanation}`;
    throw Object.assign(systemError(notBundledCode, message), { path });
  });
}
