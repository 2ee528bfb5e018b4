/** @module Reads files of variables, which may be encrypted. */
import { abandon } from "../migration-error.ts";
import type { ProjectFiles } from "./project-files.ts";
import { getEntries, isConstant, listNodes, type YamlNode } from "./yaml-node.ts";

/** The value of a variable, or the path of the encrypted file that contains the value. */
export type Definition =
  YamlNode | { readonly kind: "encrypted"; readonly path: string; readonly name: string };

export type Definitions = ReadonlyMap<string, Definition>;

export function readVariableFile(files: ProjectFiles, path: string): Definitions {
  if (!files.isEncrypted(path)) return getEntries(files.readYaml(path));
  const root = files.readEncryptedYaml(path);
  if (
    !isConstant(root) ||
    listNodes(root).some((node) => node.kind === "scalar" && /number|float/.test(node.tag ?? ""))
  )
    abandon(
      `The encrypted file ${files.name(path)} contains Jinja or an unquoted number such as 0644 or 1.10. Quote such numbers, and move the templates to a file that is not encrypted.`,
    );
  return new Map([...getEntries(root).keys()].map((name) => [name, { kind: "encrypted", path, name }]));
}
