/** @module Translates `copy` and `template`, which write files and directories from a source. */

import { type Expr, hcl, index, literal, literalValue, template } from "../expression/expr.ts";
import { and, conditional, equals, not, orElse } from "../expression/logic.ts";
import type { ModuleTask, ModuleTranslator, Settings, StepDraft } from "./module-translator.ts";
import {
  branch,
  forbid,
  hasSample,
  isPossible,
  isSet,
  isTrue,
  restrict,
  takeDefaults,
  takeRequired,
} from "./parameters/choices.ts";
import { writeToDestination } from "./parameters/destination.ts";
import {
  type FileAttributes,
  formatMode,
  mayCreateSpecialParents,
  ownershipSettings,
  permissionsStep,
  standardDirectory,
  symbolicModeStep,
  takeFileAttributes,
  takeMode,
  takePath,
  takeWriteSettings,
} from "./parameters/file-attributes.ts";
import { conditionalCommand, sh } from "./parameters/shell-words.ts";
import { baseName, directoryName, editOutline, matches, outline, textIfSet } from "./parameters/strings.ts";

const endsInSlash = (task: ModuleTask, path: Expr): boolean =>
  outline(path).endsWith("/") || hasSample(task, path, /\/$/);

/** Takes the parameters that `copy` and `template` share, and returns a function that builds the steps for a file. */
function takeFileWriter(task: ModuleTask, dest: Expr, attributes: FileAttributes) {
  const force = orElse(task.takeBool("force"), true);
  const shared = {
    ...ownershipSettings(attributes),
    follow: task.takeBool("follow"),
    ...takeWriteSettings(task),
  };
  const createsParent = endsInSlash(task, dest);
  return (kind: string, path: Expr, body: Settings): readonly StepDraft[] => {
    const needsParent = createsParent ? undefined : path;
    const draft = { kind, settings: { path, ...body, ...shared }, result: () => ({ dest: path, path }) };
    if (isPossible(not(force)) && attributes.symbolicMode)
      task.manual("A relative mode cannot be limited to a new file. Write an octal mode.");
    return [
      ...branch(force, () => [{ ...draft, needsParent }]),
      ...branch(not(force), () => [
        { kind: "stat", suffix: "existing", settings: { path }, needsParent },
        {
          ...draft,
          suffix: isPossible(force) ? "initial" : undefined,
          whenRead: (stat) => equals(index(stat, "exists"), false),
        },
      ]),
      ...symbolicModeStep(path, attributes),
    ];
  };
}

const copy: ModuleTranslator = {
  names: ["copy"],
  becomes:
    "`file`, or `tree` for a directory. With `remote_src`, a `command` that copies one file if it differs.",
  translate(task) {
    const dest = takePath(task, "dest");
    const isRemote = task.takeBool("remote_src");
    if (literalValue(isRemote) === true) return copyOnHost(task, dest, takeFileAttributes(task));
    restrict(task, "remote_src", isRemote, [false]);
    const directoryMode = takeMode(task, "directory_mode", true);
    const content = task.take("content");
    if (content !== undefined) {
      if (content.type === "map" || content.type === "list" || content.type === "bool")
        task.manual("The content is not a string, so Ansible formats it. Write it with jsonencode.");
      return takeFileWriter(task, dest, takeFileAttributes(task))("file", dest, { content });
    }
    const src = takeRequired(task, "src");
    const { path: source, isDirectory, modes } = task.findFile(src);
    const isTree =
      isDirectory !== undefined || outline(src).endsWith("/") || !outline(dest).endsWith("/")
        ? literal(isDirectory ?? outline(src).endsWith("/"))
        : not(hcl("bool")`try(fileexists(${source}), false)`);
    const preserved = takePreservedMode(task, modes, literalValue(isTree) === true);
    const attributes = takeFileAttributes(task, false, preserved);
    const write = takeFileWriter(task, dest, attributes);
    const directory = editOutline(dest, (text) => text.replace(/(?<=.)\/+$/, ""));
    const ofDirectories = { ...attributes, mode: directoryMode, symbolicMode: undefined };
    return [
      ...branch(not(isTree), () => {
        const key = template(directory, "/", baseName(src));
        // Ansible creates the directory only if its name ends in a slash.
        const isCreated = outline(dest).endsWith("/") ? literal(true) : matches(dest, /\/$/);
        return [
          ...branch(and(literal(endsInSlash(task, dest)), isCreated), () =>
            createParents(task, directory, key, ofDirectories, "directory"),
          ),
          ...writeToDestination(task, dest, src, (path) => write("file", path, { source })),
        ];
      }),
      ...branch(isTree, () => {
        checkTreeParameters(task, attributes, preserved ? [] : modes);
        task.differ("copied-directory");
        const copiesContents = outline(src).endsWith("/") ? literal(true) : matches(src, /\/$/);
        const path = conditional(copiesContents, directory, template(directory, "/", baseName(src)));
        const parent = conditional(copiesContents, directoryName(directory), directory);
        const { owner, group, mode } = attributes;
        const settings = {
          path,
          source,
          owner,
          group,
          file_mode: mode,
          directory_mode: directoryMode,
          keep_permissions: true,
          follow: true,
        };
        return [
          ...createParents(task, parent, path, ofDirectories, "parents"),
          { kind: "tree", suffix: isPossible(not(isTree)) ? "tree" : undefined, settings },
        ];
      }),
    ];
  },
};

/** Returns the mode that `mode: preserve` stands for, given the modes of the source files. Any other mode yields undefined. */
function takePreservedMode(task: ModuleTask, modes: readonly number[], isTree: boolean): Expr | undefined {
  if (literalValue(task.take("mode")) !== "preserve") return undefined;
  const lowest = Math.min(...modes);
  // A tree step adds an execute bit for each read bit of an executable file.
  const getResult = (mode: number) => (isTree && mode & 0o111 ? lowest | ((lowest & 0o444) >> 2) : lowest);
  if (modes.length === 0 || modes.some((mode) => getResult(mode) !== mode))
    task.manual(
      "The source files do not share a mode that one step could preserve. Set the mode explicitly.",
    );
  return literal(formatMode(lowest));
}

/** Makes the task manual if a `tree` step cannot follow its parameters, given the source modes that `mode` overrides. */
function checkTreeParameters(task: ModuleTask, attributes: FileAttributes, modes: readonly number[]): void {
  const unsupported = {
    "force: false": not(orElse(task.takeBool("force"), true)),
    backup: isTrue(task.takeBool("backup")),
    follow: isTrue(task.takeBool("follow")),
    validate: isSet(task.takeString("validate")),
    "a relative mode": literal(attributes.symbolicMode !== undefined),
  };
  for (const [name, isUsed] of Object.entries(unsupported))
    forbid(task, isUsed, `A tree step, which copies a directory, has no equivalent of ${name}.`);
  // The digits 4 and 6 allow reading, but not executing.
  if (modes.some((mode) => mode & 0o111) && hasSample(task, attributes.mode, /[46]\d{0,2}$/))
    task.manual(
      "A tree step keeps executable files executable, whereas mode does not. Remove their execute bits, or write the step by hand.",
    );
}

/** Returns the step that creates the parent of a path, and any missing directory above it, with the attributes of the task. */
function createParents(
  task: ModuleTask,
  parent: Expr,
  path: Expr,
  attributes: FileAttributes,
  suffix: string,
): readonly StepDraft[] {
  if (!mayCreateSpecialParents(task, path, attributes)) return [];
  if (standardDirectory.test(outline(parent)) || task.isCreatedDirectory(parent)) return [];
  const { owner, group, mode } = attributes;
  if (hasSample(task, mode, /[=+-]/))
    task.manual("A relative directory_mode has no translation. Write an octal mode.");
  const option = (flag: string, value: Expr | undefined) =>
    textIfSet(value, (one) => template(` ${flag} `, sh`${one}`));
  const options = { raw: template(option("-o", owner), option("-g", group), option("-m", mode)) };
  const run = sh`create() { test -d "$1" || { create "$(dirname "$1")" && install -d${options} "$1"; }; }; create ${parent}`;
  return [{ ...conditionalCommand(run, sh`test -d ${parent}`, path), suffix, isAuxiliary: true }];
}

function copyOnHost(task: ModuleTask, dest: Expr, attributes: FileAttributes): readonly StepDraft[] {
  const src = takePath(task, "src");
  if (outline(src).endsWith("/"))
    task.manual("Directories on the host are not copied. Write a command step.");
  takeDefaults(task, { backup: false });
  const force = orElse(task.takeBool("force"), true);
  return writeToDestination(task, dest, src, (path) => copyFileOnHost(src, path, force, attributes));
}

function copyFileOnHost(
  src: Expr,
  path: Expr,
  force: Expr,
  attributes: FileAttributes,
): readonly StepDraft[] {
  const unless = conditional(force, sh`cmp -s ${src} ${path}`, sh`test -e ${path}`);
  // Like Ansible, replace the file instead of writing into it, which also works for a running program.
  const run = sh`t=$(mktemp ${template(path, ".XXXXXX")}) && cat ${src} >"$t" && if [ -f ${path} ]; then chown --reference=${path} "$t" && chmod --reference=${path} "$t"; else chmod ${attributes.mode ?? "0644"} "$t"; fi && mv -T "$t" ${path}`;
  return [conditionalCommand(run, unless, path), ...permissionsStep(path, attributes)];
}

const templateModule: ModuleTranslator = {
  names: ["template"],
  becomes: "`template`. The template stays a Jinja file.",
  translate(task) {
    const src = takeRequired(task, "src");
    const dest = takePath(task, "dest");
    takeDefaults(task, { output_encoding: "utf-8" });
    const whitespace = {
      trim_blocks: task.takeBool("trim_blocks"),
      lstrip_blocks: task.takeBool("lstrip_blocks"),
    };
    const write = takeFileWriter(task, dest, takeFileAttributes(task));
    const body = { ...task.findTemplate(src), ...whitespace };
    return writeToDestination(task, dest, src, (path) => write("template", path, body));
  },
};

export const copyTranslators: readonly ModuleTranslator[] = [copy, templateModule];
