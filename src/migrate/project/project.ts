/** @module Loads an Ansible project: its settings, its plays and its roles. */
import { statSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import { isInside } from "../../platform/files/resolve-path.ts";
import { abandon } from "../migration-error.ts";
import { findNamedPath, findRealPath, ProjectFiles } from "./project-files.ts";
import { findCollection, isRoleDirectory, loadRole, type Role } from "./role.ts";
import {
  getEntries,
  getScalar,
  isConstant,
  listItems,
  locate,
  parseYaml,
  type YamlEntries,
  type YamlNode,
} from "./yaml-node.ts";

export interface Play {
  readonly node: YamlNode;
  readonly keywords: YamlEntries;
  readonly path: string;
  /** The keywords of the `import_playbook` entries that lead to the play, outermost first. */
  readonly imports: readonly YamlEntries[];
}

export interface ProjectOptions {
  /** The path of a playbook, or of the directory of a role. */
  readonly path: string;
  readonly rolesPaths: readonly string[];
  readonly vaultPassword: string | undefined;
  /** Whether Ansible will run the playbook. An import that cannot be read is then a play without `hosts`. */
  readonly keepsPlaybook?: boolean;
}

const maximumImportDepth = 20;
const maximumImports = 5000;

/** The entries that distinguish the root of a project from a directory into which one was downloaded. */
const rootMarkers = ["ansible.cfg", "roles", "group_vars", "host_vars", "inventory", "inventories", ".git"];

/** Parses `ansible.cfg`. As in Python's `configparser`, indented lines continue a value, also after comments and empty lines. */
function parseSettings(text: string): ReadonlyMap<string, string> {
  const settings = text
    .replace(/^[ \t]*[#;].*\r?\n?|[ \t];.*|\r/gm, "")
    .matchAll(/^(\w+)[ \t]*[=:](.*(?:\n+[ \t].*)*)/gm);
  const trimLines = (value: string) => value.split("\n").map((line) => line.trim());
  return new Map([...settings].map(([, name, value]) => [name!, trimLines(value!).join("\n").trim()]));
}

export class Project {
  readonly files: ProjectFiles;
  /** The directory of the playbook, or of the role if there is no playbook. */
  readonly directory: string;
  readonly isBareRole: boolean;
  readonly plays: readonly Play[];
  /** The settings in `ansible.cfg`, without their sections. */
  readonly settings: ReadonlyMap<string, string>;
  /** The directory of `ansible.cfg`, from which its paths start. */
  readonly settingsDirectory: string;
  readonly #rolesPaths: readonly string[];
  readonly #playbookTexts = new Map<string, string>();
  readonly #roles = new Map<string, Role>();
  readonly #keepsPlaybook: boolean;
  #imports = 0;

  /** @throws MigrationError if a playbook cannot be read */
  constructor({ path: given, rolesPaths, vaultPassword, keepsPlaybook = false }: ProjectOptions) {
    this.#keepsPlaybook = keepsPlaybook;
    const path =
      findNamedPath(given) ?? abandon(`${given} does not exist. Pass a playbook or the directory of a role.`);
    this.isBareRole = statSync(path).isDirectory();
    this.directory = this.isBareRole ? path : dirname(path);
    const working = process.cwd();
    const isWorkingRoot =
      !this.isBareRole &&
      isInside(path, working) &&
      working !== "/" &&
      !isInside(homedir(), working) &&
      rootMarkers.some((name) => findRealPath(join(working, name)));
    const named = rolesPaths.flatMap(
      (one) => findNamedPath(one) ?? abandon(`The role path ${one} does not exist.`),
    );
    this.files = new ProjectFiles(isWorkingRoot ? working : this.directory, named, vaultPassword);
    const settingsFile = [this.files.root, this.directory]
      .map((one) => join(one, "ansible.cfg"))
      .find((one) => this.files.typeOf(one) === "file");
    this.settingsDirectory = settingsFile ? dirname(settingsFile) : this.directory;
    this.settings = parseSettings(settingsFile ? this.files.readText(settingsFile) : "");
    const configured = this.settings.get("roles_path")?.split(":") ?? [];
    this.#rolesPaths = [...named, ...configured.map((one) => resolve(this.settingsDirectory, one))];
    this.plays = this.isBareRole ? [this.#createExamplePlay(path)] : this.#readPlaybook(path, []);
  }

  /** The roles that have been loaded. */
  get roles(): readonly Role[] {
    return [...this.#roles.values()];
  }

  /**
   * Finds a role as Ansible does.
   *
   * @param parent the role that depends on it or includes it
   * @throws MigrationError if the role does not exist
   */
  findRole(name: string, play: Play, parent: Role | undefined): Role {
    const directory =
      this.findRoleDirectory(name, play, parent) ??
      abandon(
        `The role ${name} was not found inside the project. Pass the directory that contains it with -roles-path.`,
      );
    return this.#roles.getOrInsertComputed(directory, () => loadRole(this.files, directory));
  }

  findRoleDirectory(name: string, play: Play, parent?: Pick<Role, "collection" | "directory">) {
    const base = dirname(play.path);
    const folders = [
      join(base, "roles"),
      ...this.#rolesPaths,
      ...(parent ? [dirname(parent.directory)] : []),
      base,
    ];
    const collections = parent
      ? [parent.collection ?? []].flat()
      : listItems(play.keywords.get("collections")).map(getScalar);
    return [
      ...[name, ...collections.map((one) => `${one}.${name}`)].flatMap((one) =>
        this.#listCollectionPaths(one, base, folders),
      ),
      ...folders.map((one) => resolve(one, name)),
    ].find((one) => isRoleDirectory(this.files, one));
  }

  /** Returns the possible directories of a role with a name of the form `NAMESPACE.COLLECTION.ROLE`. */
  #listCollectionPaths(name: string, base: string, roleFolders: readonly string[]): readonly string[] {
    const [, collection, role] = /^(\w+\.\w+)\.(\w+)$/.exec(name) ?? [];
    if (!collection || !role) return [];
    const configured =
      (this.settings.get("collections_path") ?? this.settings.get("collections_paths"))?.split(":") ?? [];
    const installed = [join(base, "collections"), ...configured, ...this.#rolesPaths].map((one) =>
      resolve(
        this.settingsDirectory,
        one.replace(/ansible_collections\/?$/, ""),
        "ansible_collections",
        ...collection.split("."),
        "roles",
      ),
    );
    return [...installed, ...roleFolders, join(base, "../roles")]
      .map((one) => join(one, role))
      .filter((one) => findCollection(this.files, one) === collection);
  }

  /** Returns the text of the YAML files and templates around a playbook, without those of roles. */
  getPlaybookText({ path }: Play): string {
    const directory = dirname(path);
    const isRelevant = (file: string) =>
      /\.(ya?ml|j2)$/.test(file) && !relative(directory, file).split(sep).includes("roles");
    return this.#playbookTexts.getOrInsertComputed(directory, () =>
      this.files
        .list(directory)
        .filter(isRelevant)
        .map((file) => this.files.read(file).toString())
        .join("\n"),
    );
  }

  #createExamplePlay(directory: string): Play {
    if (!isRoleDirectory(this.files, directory))
      abandon(
        `${basename(directory)} is not a role, because it has no directory such as tasks. Pass a playbook or a role.`,
      );
    const node = parseYaml(
      JSON.stringify({ name: "example", hosts: "all", become: true, roles: [directory] }),
      basename(directory),
    );
    return { node, keywords: getEntries(node), path: join(directory, "example.yml"), imports: [] };
  }

  #readPlaybook(path: string, imports: readonly YamlEntries[]): readonly Play[] {
    if (imports.length > maximumImportDepth) abandon(`${this.files.name(path)} imports itself.`);
    if (++this.#imports > maximumImports)
      abandon(`The playbooks have more than ${maximumImports} imports. Migrate them separately.`);
    return listItems(this.files.readYaml(path)).flatMap((node) => {
      const keywords = getEntries(node);
      const [, imported] =
        [...keywords].find(([name]) => /^(ansible\.builtin\.)?(import_playbook|include)$/.test(name)) ?? [];
      if (imported === undefined)
        return keywords.has("hosts")
          ? [{ node, keywords, path, imports }]
          : abandon(`The play at ${locate(node)} has no hosts. Pass a playbook or the directory of a role.`);
      const file = resolve(dirname(path), String(getScalar(imported)));
      if (this.#keepsPlaybook && !this.files.typeOf(file)) return [{ node, keywords, path, imports }];
      if (!isConstant(imported))
        abandon(
          `The name of the playbook at ${locate(node)} is computed. Migrate each possible playbook separately.`,
        );
      return this.#readPlaybook(file, [...imports, keywords]);
    });
  }
}
