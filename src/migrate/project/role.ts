/** @module Loads a role. */
import { basename, join } from "node:path";
import type { ProjectFiles } from "./project-files.ts";
import { type Definitions, readVariableFile } from "./variable-file.ts";
import { getEntries, getScalar, listItems, type YamlNode } from "./yaml-node.ts";

export interface Role {
  readonly name: string;
  /** The collection that contains the role, as `NAMESPACE.NAME`. */
  readonly collection: string | undefined;
  readonly directory: string;
  readonly defaults: Definitions;
  readonly vars: Definitions;
  readonly handlers: readonly YamlNode[];
  readonly dependencies: readonly YamlNode[];
  readonly allowsDuplicates: boolean;
  /** The text of the role's YAML files, in which uses of variables are searched. */
  readonly yamlText: string;
  readonly templateText: string;
}

const roleFolders = ["tasks", "defaults", "vars", "handlers", "meta"];

export const isRoleDirectory = (files: ProjectFiles, directory: string): boolean =>
  roleFolders.some((folder) => files.typeOf(join(directory, folder)) === "directory");

/** Returns the YAML file with a name, to which Ansible may add an extension. */
export const findYamlFile = (files: ProjectFiles, path: string): string | undefined =>
  [".yml", ".yaml", ".json", ""]
    .map((extension) => path + extension)
    .find((one) => files.typeOf(one) === "file");

export const isYamlName = (path: string): boolean => /\.(ya?ml|json)$/.test(path);

/** Returns the collection of a role that is installed, or that is part of the collection's source. */
export function findCollection(files: ProjectFiles, directory: string): string | undefined {
  const galaxy = join(directory, "../../galaxy.yml");
  const installed = /\/ansible_collections\/(\w+)\/(\w+)\/roles\/\w+$/.exec(directory);
  if (installed || files.typeOf(galaxy) !== "file") return installed?.slice(1).join(".");
  return ["namespace", "name"].map((key) => getScalar(getEntries(files.readYaml(galaxy)).get(key))).join(".");
}

export const qualifyRole = ({ collection, name }: Role): string =>
  collection ? `${collection}.${name}` : name;

export function loadRole(files: ProjectFiles, directory: string): Role {
  const readMain = (folder: string) => {
    const path = findYamlFile(files, join(directory, folder, "main"));
    return path === undefined ? undefined : files.readYaml(path);
  };
  const readVariables = (folder: string): Definitions => {
    const main = join(directory, folder, "main");
    const file = findYamlFile(files, main);
    const paths = file === undefined ? files.list(main).filter(isYamlName) : [file];
    return new Map(paths.flatMap((path) => [...readVariableFile(files, path)]));
  };
  const readAll = (folders: readonly string[]) =>
    folders
      .flatMap((folder) => files.list(join(directory, folder)))
      .map((path) => files.read(path).toString())
      .join("\n");
  const meta = getEntries(readMain("meta"));
  const duplicates = meta.get("allow_duplicates");
  return {
    name: basename(directory),
    collection: findCollection(files, directory),
    directory,
    defaults: readVariables("defaults"),
    vars: readVariables("vars"),
    handlers: listItems(readMain("handlers")),
    dependencies: listItems(meta.get("dependencies")),
    allowsDuplicates: duplicates?.kind === "scalar" && duplicates.value === true,
    yamlText: readAll(roleFolders).replace(/^\s*#.*$/gm, ""),
    templateText: readAll(["templates"]),
  };
}
