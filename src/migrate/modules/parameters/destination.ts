/** @module Resolves `dest`, which is either the file that a module writes or an existing directory for that file. */

import { posix } from "node:path";
import { call, type Expr, index, literal, template } from "../../expression/expr.ts";
import { conditional, equals, not, or } from "../../expression/logic.ts";
import type { ModuleTask, StepDraft } from "../module-translator.ts";
import { listSamples } from "./choices.ts";
import { standardDirectory } from "./file-attributes.ts";
import { baseName, editOutline, matches, outline } from "./strings.ts";

/** Matches the directories that hold files, but no subdirectories for them. */
const flatDirectory = /(?:\.d|\/s?bin|\/\.ssh|^\/etc\/(?:default|cron\.\w+)|\/sites-\w+)$/;

const fileExtension =
  /\.(?:conf|cfg|cnf|ini|json|ya?ml|toml|xml|txt|sh|py|service|timer|list|repo|asc|gpg|pem|crt|key|deb|rpm|jar|zip|t?gz|xz|bz2)$/;

const isDirectoryPath = (path: string): boolean =>
  path !== "" && (/(?:\/|\.d)$/.test(path) || standardDirectory.test(path));

/** Checks whether a path is evidently the new name of a source. Computed parts of both are NUL characters. */
function isFilePath(path: string, source: string): boolean {
  if (fileExtension.test(path) || flatDirectory.test(posix.dirname(path))) return true;
  // In a directory, the file would keep this extension.
  if (source.endsWith(".j2")) return true;
  const name = posix.basename(path).replace(/^\./, "");
  const sourceName = posix.basename(source).replace(/^\./, "");
  if (name === sourceName && !name.includes("\0")) return true;
  const extension = posix.extname(name);
  return /^\.[a-z]\w*$/i.test(extension) && extension === posix.extname(sourceName);
}

/** Returns the values that a string has in the project, or its outline if they are unknown. */
function listTexts(task: ModuleTask, value: Expr): readonly string[] {
  const samples = listSamples(task, value).map(String);
  return samples.length > 0 ? samples : [outline(value)];
}

/**
 * Returns the steps that write a file to `dest`, or into it if it is a directory. A `stat` step decides that on the
 * host, unless the project or the names show which of the two it is.
 *
 * @param source the path or URL whose last part names the file in a directory
 * @param write returns the steps for one path of the file
 */
export function writeToDestination(
  task: ModuleTask,
  dest: Expr,
  source: Expr,
  write: (path: Expr) => readonly StepDraft[],
): readonly StepDraft[] {
  const inside = (directory: Expr) => template(directory, "/", baseName(source));
  if (isDirectoryPath(outline(dest)) || task.isCreatedDirectory(dest))
    return write(inside(editOutline(dest, (path) => path.replace(/\/+$/, ""))));
  // A computed path can be a directory for one host or item, and a file for another.
  const paths = listTexts(task, dest);
  const directories = paths.filter((path) => isDirectoryPath(path) || task.isCreatedDirectory(literal(path)));
  const isDirectory = or(
    ...directories.map((path) => (path.endsWith("/") ? matches(dest, /\/$/) : equals(dest, path))),
  );
  const expected = conditional(isDirectory, inside(call("string", "trimsuffix", dest, "/")), dest);
  const sources = listTexts(task, source);
  const isEvident = (path: string) =>
    directories.includes(path) || sources.some((one) => isFilePath(path, one));
  const endsInSource =
    outline(source) === "\0" && dest.source.endsWith(template("/", source).source.slice(1));
  if (paths.every(isEvident) || endsInSource || task.isRemovedPath(dest)) return write(expected);
  return chooseOnHost(expected, inside(expected), write);
}

/** Returns a read of a path, and the steps for the cases that it is a directory and that it is not. */
function chooseOnHost(
  path: Expr,
  inside: Expr,
  write: (path: Expr) => readonly StepDraft[],
): readonly StepDraft[] {
  const readSuffix = "destination";
  const isDirectory = (stat: Expr) => equals(index(stat, "type"), "directory");
  const restrictTo = (condition: (stat: Expr) => Expr, draft: StepDraft): StepDraft => ({
    ...draft,
    key: inside,
    needsParent: undefined,
    result: undefined,
    // A step that depends on another read is skipped together with that read.
    ...(draft.whenRead === undefined && { readSuffix, whenRead: condition }),
  });
  const direct = write(path);
  const read: StepDraft = {
    kind: "stat",
    suffix: readSuffix,
    key: inside,
    settings: { path, follow: true },
    needsParent: direct.find(({ needsParent }) => needsParent)?.needsParent,
    result(stat) {
      const written = conditional(isDirectory(stat), inside, path);
      return { ...direct.find(({ result }) => result)?.result?.(stat), dest: written, path: written };
    },
  };
  return [
    read,
    ...direct.map((draft) => restrictTo((stat) => not(isDirectory(stat)), draft)),
    ...write(inside).map((draft) => ({
      ...restrictTo(isDirectory, draft),
      suffix: draft.suffix ? `inside_${draft.suffix}` : "inside",
    })),
  ];
}
