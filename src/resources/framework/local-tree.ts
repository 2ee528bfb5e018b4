/**
 * @module Types for a directory tree on the controller that is read during planning, such as the source of a recursive
 * copy.
 */
import type { Certificate } from "../../platform/certificates.ts";
import { compileGlob } from "./regexp.ts";

/** Specifies a directory on the controller to read. */
export interface LocalTreeRequest {
  readonly path: string;
  /** Glob patterns for the entries to skip. See {@link createExcludeMatcher}. */
  readonly exclude: readonly string[];
}

/** An entry of a directory tree on the controller. */
export type LocalEntry =
  | {
      readonly type: "file";
      readonly sha256: string;
      readonly executable: boolean;
      /** Set for a small file that contains a private key and is not world-readable. */
      readonly isSecretKey?: true;
    }
  | { readonly type: "link"; readonly target: string }
  | { readonly type: "directory" | "other" };

/**
 * The entries of a directory tree, keyed by slash-separated relative path, or the reason why it could not be read.
 * Symbolic links are not followed.
 */
export type LocalTree =
  | {
      readonly entries: ReadonlyMap<string, LocalEntry>;
      /** The certificates of the small files, by path. They are not part of the entries, whose hashes are stored. */
      readonly certificates?: ReadonlyMap<string, Certificate>;
    }
  | { readonly problem: string };

/**
 * Returns a function that checks whether a relative path, or one of its parents, matches any of the patterns. As in
 * gitignore(5), a pattern without a slash matches at any depth.
 */
export function createExcludeMatcher(patterns: readonly string[]): (name: string) => boolean {
  const globs = patterns.map((written) => {
    const pattern = written.replace(/\/+$/, "");
    return compileGlob(`${pattern.includes("/") ? pattern.replace(/^\.?\//, "") : `**/${pattern}`}{,/**}`);
  });
  const matches = (name: string): boolean => globs.some((glob) => glob.test(name));
  // HCL composes the accented letters of a pattern, whereas macOS often decomposes those of a file name.
  return (name) => matches(name) || (name !== name.normalize() && matches(name.normalize()));
}
