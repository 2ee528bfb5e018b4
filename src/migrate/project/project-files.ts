/** @module Reads the files of an Ansible project, and refuses paths that lead out of the project and its role paths. */

import { readdirSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { decodeText } from "../../diagnostics/decode-text.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { decryptInventoryData } from "../../host/inventory/ansible/vault.ts";
import { isProtected, leavesCheckout } from "../../platform/files/checkout-directories.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import { isInside, resolvePath, systemError } from "../../platform/files/resolve-path.ts";
import { abandon } from "../migration-error.ts";
import { parseYaml, type YamlNode } from "./yaml-node.ts";

const maximumTextBytes = 8 * 1024 * 1024;

/** Returns a path without symbolic links, or undefined if it does not exist or cannot be accessed. */
export function findRealPath(path: string): string | undefined {
  try {
    // Unlike the kernel, the default implementation removes `link/..` from a link's target without following `link`.
    return realpathSync.native(path);
  } catch {
    return undefined;
  }
}

const readEntries = (directory: string) =>
  readdirSync(directory, { withFileTypes: true })
    .filter(({ name }) => name !== ".git")
    .sort((a, b) => (a.name < b.name ? -1 : 1));

const describeLink = (path: string): string =>
  `${path} follows a symbolic link that leads out of the project.`;

/**
 * Returns a path from the command line without symbolic links, or undefined if it does not exist.
 * @throws MigrationError if a link in the project, which its author controls, selects a path outside it
 */
export function findNamedPath(path: string): string | undefined {
  const real = findRealPath(path);
  if (real !== undefined && leavesCheckout(resolvePath(path), process.cwd()))
    abandon(`${describeLink(path)} If that is intended, pass the link's target instead.`);
  return real;
}

/** The files of a project. All paths are absolute, and all methods throw `MigrationError`. */
export class ProjectFiles {
  readonly root: string;
  readonly #allowed: readonly string[];
  readonly #vaultPassword: string | undefined;
  readonly #indirect = new Set<string>();
  readonly #parsed = new Map<string, YamlNode>();

  /** @param others further directories that the user has named, such as role paths */
  constructor(root: string, others: readonly string[], vaultPassword: string | undefined) {
    this.root = root;
    this.#allowed = [root, ...others].flatMap((path) => findRealPath(path) ?? []);
    this.#vaultPassword = vaultPassword;
  }

  /** Returns the name of a path for messages and for the output. It never starts with `..`. */
  name(path: string): string {
    const directory = this.#allowed.find((one) => isInside(path, one));
    if (directory === undefined) return basename(path);
    return relative(directory === this.#allowed[0] ? directory : dirname(directory), path);
  }

  isAllowed(path: string): boolean {
    const real = findRealPath(path) ?? path;
    return this.#allowed.some((directory) => isInside(real, directory) && !isProtected(real, directory));
  }

  /** Returns the type of a path, or undefined if it is missing, special or outside the project. */
  typeOf(path: string): "file" | "directory" | undefined {
    if (findRealPath(path) === undefined || !this.isAllowed(path)) return undefined;
    const stats = statSync(path);
    return stats.isFile() ? "file" : stats.isDirectory() ? "directory" : undefined;
  }

  /** Returns the files below a directory in sorted order. It does not enter directories through symbolic links. */
  list(directory: string): readonly string[] {
    if (this.typeOf(directory) !== "directory") return [];
    return readEntries(directory).flatMap((entry) => {
      const path = join(directory, entry.name);
      if (entry.isDirectory()) return this.list(path);
      return this.typeOf(path) === "file" ? [path] : [];
    });
  }

  /**
   * Returns the paths that a copy of a file or directory consists of, which are its files and its empty directories.
   * Like Ansible, it follows symbolic links. Links to directories must not be nested, which also rules out cycles.
   */
  listCopied(source: string, isLinked = false): readonly string[] {
    if (this.typeOf(source) !== "directory") return [source];
    const contents = readEntries(source).flatMap((entry) => {
      const path = join(source, entry.name);
      const type = this.typeOf(path);
      if (!entry.isSymbolicLink()) return type === undefined ? [] : this.listCopied(path, isLinked);
      if (type === undefined)
        abandon(`The link ${this.name(path)} has no target inside the project. Replace or remove it.`);
      if (type === "directory" && isLinked)
        abandon(
          `${this.name(path)} links to a directory from inside a linked directory. Replace or remove it.`,
        );
      return this.listCopied(path, true);
    });
    return contents.length === 0 ? [source] : contents;
  }

  /** Returns the permission bits of a file, or undefined for any other path. */
  findMode(path: string): number | undefined {
    return this.typeOf(path) === "file" ? statSync(path).mode & 0o7777 : undefined;
  }

  read(path: string): Buffer {
    if (this.typeOf(path) !== "file")
      abandon(`${this.name(path)} is not a file inside the project or its role paths.`);
    this.#refusePasswordFile(path);
    return readRegularSync(path);
  }

  /** Checks a path that another module has read for the project. It may be outside the project. */
  checkIndirectRead(path: string): void {
    const real = findRealPath(path);
    this.#indirect.add(real ?? resolve(path));
    if (real === undefined) return;
    if (!this.isAllowed(path) && leavesCheckout(resolvePath(path), this.root))
      abandon(
        `${describeLink(path)} If that is intended, pass the directory of the link's target with -roles-path.`,
      );
    this.#refusePasswordFile(path);
  }

  /**
   * Checks a path that generated code is about to read. The project's author controls such paths.
   *
   * @throws a system error unless the path is in the project, or {@link checkIndirectRead} has accepted it
   */
  checkGeneratedRead(path: string): void {
    const { target } = resolvePath(path);
    if (!this.#indirect.has(target) && !this.isAllowed(target))
      throw systemError("ERR_CHECKOUT_PROJECT", "the path is outside the project and its role paths");
  }

  #refusePasswordFile(path: string): void {
    const password = this.#vaultPassword;
    if (!password) return;
    const stats = statSync(path);
    const isCandidate = stats.isFile() && stats.size < Buffer.byteLength(password) + 100;
    if (isCandidate && readRegularSync(path).toString().trim() === password)
      abandon(`${this.name(path)} contains the vault password, which is never copied to the output.`);
  }

  readText(path: string): string {
    const content = this.read(path);
    if (content.length > maximumTextBytes) abandon(`${this.name(path)} is larger than 8 MiB.`);
    try {
      return decodeText(content);
    } catch (error) {
      return abandon(`Failed to read ${this.name(path)}: ${systemErrorSentence(error)}`);
    }
  }

  isEncrypted(path: string): boolean {
    if (this.typeOf(path) === "directory") return false;
    return this.read(path).subarray(0, 15).toString() === "$ANSIBLE_VAULT;";
  }

  /** Parses a YAML file. Repeated calls return the same nodes. */
  readYaml(path: string): YamlNode {
    if (this.isEncrypted(path))
      abandon(
        `${this.name(path)} is encrypted with Ansible Vault. Only files of variables may be encrypted.`,
      );
    return this.#parsed.getOrInsertComputed(path, () => parseYaml(this.readText(path), this.name(path)));
  }

  /** Parses an encrypted YAML file. Nothing but the names of its variables may reach the output. */
  readEncryptedYaml(path: string): YamlNode {
    const name = this.name(path);
    if (this.#vaultPassword === undefined)
      abandon(
        `${name} is encrypted with Ansible Vault. Pass -vault-password-file, so that the names of its variables can be read.`,
      );
    try {
      return parseYaml(decryptInventoryData(this.readText(path), this.#vaultPassword, name), name);
    } catch {
      return abandon(
        `Failed to read ${name}. Check that -vault-password-file contains its password, and that it is valid YAML.`,
      );
    }
  }
}
