/** @module Completes the paths of local files and the sources of modules. */
import { resolve } from "node:path";
import type { Workspace } from "../workspace.ts";
import type { CursorContext } from "./cursor-context.ts";
import type { Entry } from "./entry.ts";

const modulePrefix = /^\$\{path\.module\}\//;
const readyMadePrefix = "conn3x//";

/** The functions whose first argument is a local path. */
const fileFunctions = /^(file|templatefile$|provider::conn3x::(sops|age|ansible_|ssh_config|jinja$))/;

/**
 * Returns the names that can follow the last slash of a string, or undefined if the string is not a local path.
 *
 * @param directory the directory of the module, from which relative paths are resolved
 */
export function listPathNames(
  workspace: Workspace,
  directory: string,
  { word, call }: CursorContext,
  argument: Entry | undefined,
): readonly string[] | undefined {
  const typed = word.file.text.slice(word.start, word.end);
  const parent = typed.slice(0, typed.lastIndexOf("/") + 1);
  const list = (path: string) => workspace.listDirectory(path).filter((name) => !name.startsWith("."));
  if (argument?.refersTo === "module") {
    const listSources = (source: string) => {
      const path = workspace.resolveModuleSource(directory, source);
      return (path === undefined ? [] : list(path)).flatMap((name) =>
        name.endsWith("/") ? name.slice(0, -1) : [],
      );
    };
    if (parent !== "") return listSources(parent);
    return [readyMadePrefix, "./"].flatMap((prefix) => listSources(prefix).map((name) => `${prefix}${name}`));
  }
  const isPath =
    argument?.refersTo === "file" ||
    modulePrefix.test(parent) ||
    (call?.argument === 0 && fileFunctions.test(call.name));
  return isPath ? list(resolve(directory, parent.replace(modulePrefix, ""))) : undefined;
}
