/**
 * @module A directory on the controller, as `src/core` reads it for a kind's plan.
 */
import { compileGlob } from "./regexp.ts";

export interface LocalTreeRequest {
  readonly path: string;
  /** See {@link excludedBy}. */
  readonly exclude: readonly string[];
}

export type LocalEntry =
  | { readonly type: "file"; readonly sha256: string; readonly executable: boolean }
  | { readonly type: "link"; readonly target: string }
  | { readonly type: "directory" | "other" };

/** Entries by their relative paths, with `/`; links are not followed. */
export type LocalTree = { readonly entries: ReadonlyMap<string, LocalEntry> } | { readonly problem: string };

/** Whether a relative path is at or below a match. As in gitignore(5), a pattern without a slash matches at any depth. */
export function excludedBy(patterns: readonly string[]): (name: string) => boolean {
  const globs = patterns.map((written) => {
    const pattern = written.replace(/\/+$/, "");
    return compileGlob(`${pattern.includes("/") ? pattern.replace(/^\.?\//, "") : `**/${pattern}`}{,/**}`);
  });
  return (name) => globs.some((glob) => glob.test(name));
}
