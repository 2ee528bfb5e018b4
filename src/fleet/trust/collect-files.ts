/** @module Selects and reads the files of a bundle. `docs/reference/workers.md` describes the rules. */
import { existsSync, lstatSync, readdirSync, readlinkSync } from "node:fs";
import { basename, dirname, isAbsolute, join, relative, resolve } from "node:path";
import { type Configuration, collectConfigurations, packagesDirectory } from "../../compiler/index.ts";
import { decodeText } from "../../diagnostics/decode-text.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import type { Project } from "../../engine/index.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import { isInside, resolvePath } from "../../platform/files/resolve-path.ts";
import { isSopsText } from "../../secrets/index.ts";
import { containsPrivateKey } from "../../values/secrets/private-keys.ts";
import type { BundleCoverage, OmissionReason } from "./bundle-coverage.ts";
import { type ArchiveEntry, maxBundleBytes, maxBundleEntries } from "./file-archive.ts";
import { type IgnoreRules, ignoreFile, parseIgnoreRules } from "./ignore-rules.ts";
import { TrustError } from "./trust-error.ts";

export interface CollectedFiles {
  /** The absolute path of the innermost directory that contains all entries. The other paths are relative to it. */
  readonly base: string;
  readonly configurationDirectory: string;
  /** The entries, including an empty placeholder for each omitted one. */
  readonly entries: ReadonlyMap<string, ArchiveEntry>;
  readonly coverage: BundleCoverage;
}

/** Matches the names of the working files of Git and the engines, including a state's backup, journal and history. */
const workingFileName = /^\.(?:git|terraform|conn3x)$|\.tfstate(?:\.|$)|(?:^|\.)tfplan$|\.plan$/;

/**
 * Reads the files that a worker needs to load and evaluate a project.
 * @throws TrustError if a file cannot be read, a source file is omitted, or the files exceed a limit
 */
export function collectFiles(project: Project): CollectedFiles {
  const { configuration, variables } = project.root ?? project;
  try {
    const directory = resolvePath(configuration.directory).target;
    const ignorePath = join(directory, ignoreFile);
    const rules = parseIgnoreRules(existsSync(ignorePath) ? readIgnoreFile(ignorePath) : "");
    const modules = [...new Set([configuration, project.configuration])].flatMap(listModules);
    const sources = modules.flatMap(({ files }) => files.map(({ name }) => name));
    const variablesFiles = variables.flatMap(({ range }) => range?.file.name ?? []);
    const collector = new FileCollector(directory, rules, [...new Set(variablesFiles)]);
    collector.addRoots([
      ...modules.map((module) => module.directory),
      ...[packagesDirectory, ".conn3x/plugins"].map((name) => join(directory, name)).filter(existsSync),
      ...rules.additions.map((path) => join(directory, path)),
    ]);
    for (const source of sources) collector.requireSource(source);
    return collector.finish();
  } catch (error) {
    const { syscall, path = "A file" } = error as NodeJS.ErrnoException;
    if (syscall === undefined) throw error;
    throw new TrustError(
      "bundle-file-unreadable",
      "Failed to read a file for the bundle",
      `${path}: ${systemErrorSentence(error)} If the workers do not need the file, exclude it in ${ignoreFile}.`,
    );
  }
}

function readIgnoreFile(path: string): string {
  try {
    return decodeText(readRegularSync(path));
  } catch (error) {
    throw new TrustError(
      "bundle-file-unreadable",
      `Failed to read ${ignoreFile}`,
      `${path}: ${systemErrorSentence(error)}`,
    );
  }
}

/** Returns the root module and the called modules, except the ready-made ones, which workers have installed. */
const listModules = (configuration: Configuration): readonly Configuration[] =>
  collectConfigurations(configuration)
    .map((module) => module.original ?? module)
    .filter(({ directory, files }) =>
      files.every(({ name }) => resolve(dirname(name)) === resolve(directory)),
    );

/** Accumulates entries by their absolute paths, in which no parent is a symbolic link. */
class FileCollector {
  readonly #entries = new Map<string, ArchiveEntry>();
  readonly #roots = new Set<string>();
  readonly #omitted = new Map<string, OmissionReason>();
  readonly #directory: string;
  readonly #rules: IgnoreRules;
  readonly #variablesFiles: ReadonlySet<string>;
  #bytes = 0;

  constructor(directory: string, rules: IgnoreRules, variablesFiles: readonly string[]) {
    this.#directory = directory;
    this.#rules = rules;
    this.#variablesFiles = new Set(variablesFiles.map((path) => resolvePath(path).target));
  }

  /** Adds files and directories with their contents, and the symbolic links that lead to them. */
  addRoots(paths: readonly string[]): void {
    const resolved = paths.map(resolvePath);
    for (const { target } of resolved) this.#roots.add(target);
    for (const { target } of resolved) this.#add(target);
    for (const link of resolved.flatMap(({ links }) => links)) {
      const written = readlinkSync(link);
      // On a worker, an absolute target would not lead to the bundled copy.
      const target = isAbsolute(written) ? relative(dirname(link), resolvePath(link).target) || "." : written;
      this.#entries.set(link, { type: "link", target });
      this.#omitted.delete(link);
    }
  }

  /** Ensures that a configuration file is bundled, even if it is a link to another directory. */
  requireSource(path: string): void {
    const { entry, target } = resolvePath(path);
    if (entry !== target && !this.#omitted.has(entry)) this.addRoots([path]);
    const reason = this.#omitted.get(entry) ?? this.#omitted.get(target);
    if (reason === "private-key")
      throw privateKeyError(path, "Move the key to a file on the workers, or encrypt it with sops.");
    if (reason !== undefined)
      throw new TrustError(
        "configuration-file-not-bundled",
        "Configuration file is excluded from the bundle",
        `The workers need ${path} to load the same configuration. Add the line "!${basename(path)}" at the end of ${ignoreFile}.`,
      );
  }

  finish(): CollectedFiles {
    let base = this.#directory;
    for (const path of this.#entries.keys()) while (!isInside(path, base)) base = dirname(base);
    const entries = new Map<string, ArchiveEntry>();
    for (const [path, entry] of this.#entries) {
      if (path !== base) entries.set(relative(base, path), entry);
      for (let parent = dirname(path); parent.length > base.length; parent = dirname(parent)) {
        if (this.#entries.has(parent)) break;
        entries.set(relative(base, parent), { type: "directory" });
      }
    }
    if (entries.size > maxBundleEntries) throw this.#tooLargeError();
    const coverage = {
      roots: [...this.#roots].map((path) => relative(base, path)),
      omitted: [...this.#omitted].map(([path, reason]) => [relative(base, path), reason] as const),
    };
    return { base, configurationDirectory: relative(base, this.#directory), entries, coverage };
  }

  #add(path: string): void {
    if (this.#entries.has(path) && !this.#omitted.delete(path)) return;
    if (this.#entries.size > maxBundleEntries) throw this.#tooLargeError();
    const stats = lstatSync(path);
    const reason = this.#findExclusion(path, stats.isDirectory());
    // These need no placeholder, which the engine would mistake for its own state or settings.
    if (reason === "working-file" && this.#roots.has(dirname(path))) return;
    if (reason !== undefined) this.#omit(path, reason, stats.isDirectory());
    else if (stats.isSymbolicLink()) this.#entries.set(path, { type: "link", target: readlinkSync(path) });
    else if (stats.isFile()) this.#addFile(path, stats.size, (stats.mode & 0o100) !== 0);
    else if (!stats.isDirectory()) this.#omit(path, "special-file");
    else {
      this.#entries.set(path, { type: "directory" });
      for (const name of readdirSync(path).sort()) this.#add(join(path, name));
    }
  }

  #addFile(path: string, size: number, isExecutable: boolean): void {
    if (this.#bytes + size > maxBundleBytes) throw this.#tooLargeError([path, size]);
    const content = readRegularSync(path);
    const text = content.toString("latin1");
    const hasKey = containsPrivateKey(text);
    if (hasKey && this.#isInstalled(path))
      throw privateKeyError(
        path,
        "Use a version of the module without the key, or a local copy of the module.",
      );
    if (hasKey) this.#omit(path, "private-key");
    else if (this.#isPlainVariablesFile(path, text)) this.#omit(path, "variables-file");
    else {
      this.#bytes += content.length;
      this.#entries.set(path, { type: "file", content, isExecutable });
    }
  }

  #findExclusion(path: string, isDirectory: boolean): OmissionReason | undefined {
    if (this.#roots.has(path) || this.#isInstalled(path)) return undefined;
    // No pattern can include this directory, because it holds the credentials of the backend.
    if (basename(path) === ".conn3x") return "working-file";
    const decision = this.#rules.decide(relative(this.#directory, path), isDirectory);
    if (decision !== "include" && workingFileName.test(basename(path))) return "working-file";
    return decision === "ignore" ? "ignored" : undefined;
  }

  /** The values that the run uses are bundled separately. These files can also hold ephemeral and unrelated secrets. */
  #isPlainVariablesFile(path: string, text: string): boolean {
    const hasName = /\.tfvars(?:\.json)?$/.test(path) && !isSopsText(text);
    if (!(hasName || this.#variablesFiles.has(path)) || this.#isInstalled(path)) return false;
    return this.#rules.decide(relative(this.#directory, path), false) !== "include";
  }

  /** An installed module must stay complete, because the worker verifies its checksum. */
  #isInstalled(path: string): boolean {
    return isInside(path, join(this.#directory, packagesDirectory));
  }

  #omit(path: string, reason: OmissionReason, isDirectory = false): void {
    this.#omitted.set(path, reason);
    const emptyFile = { type: "file", content: Buffer.alloc(0), isExecutable: false } as const;
    this.#entries.set(path, isDirectory ? { type: "directory" } : emptyFile);
  }

  #tooLargeError(next?: readonly [path: string, size: number]): TrustError {
    const sizes = [...this.#entries].map(
      ([path, entry]) => [path, entry.type === "file" ? entry.content.length : 0] as const,
    );
    const largest = [...sizes, ...(next ? [next] : [])].sort(([, a], [, b]) => b - a).slice(0, 3);
    const names = largest.map(([path]) => relative(this.#directory, path)).join(", ");
    return new TrustError(
      "bundle-too-large",
      "Bundle is too large",
      `A bundle can hold ${maxBundleBytes / 2 ** 20} MiB and ${maxBundleEntries} files and directories.${next ? ` The largest files so far are ${names}.` : ""} Exclude the files that the workers do not need in ${ignoreFile}, and let the hosts fetch large files with a download step.`,
    );
  }
}

const privateKeyError = (path: string, advice: string): TrustError =>
  new TrustError(
    "private-key-in-bundle",
    "Cannot bundle a private key",
    `The workers need ${path}, but it contains a private key, and private keys are never sent to workers. ${advice}`,
  );
