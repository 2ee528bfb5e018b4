/** @module Translates `file` and `assemble`. */

import { type Expr, index, literal, literalValue } from "../expression/expr.ts";
import { and, equals, not, orElse } from "../expression/logic.ts";
import type { ModuleTask, ModuleTranslator, StepDraft } from "./module-translator.ts";
import {
  branch,
  demand,
  forbid,
  hasSample,
  isPossible,
  isSet,
  isTrue,
  listSamples,
  onlyIf,
  restrict,
  takeDefaults,
} from "./parameters/choices.ts";
import {
  type FileAttributes,
  mayCreateSpecialParents,
  ownershipSettings,
  permissionsStep,
  symbolicModeStep,
  takeFileAttributes,
  takePath,
  takeWriteSettings,
} from "./parameters/file-attributes.ts";
import { conditionalCommand, sh } from "./parameters/shell-words.ts";
import { editOutline, outline } from "./parameters/strings.ts";

/** The parameters of a `file` task. */
interface FileTask {
  readonly task: ModuleTask;
  readonly path: Expr;
  readonly attributes: FileAttributes;
  readonly src: Expr | undefined;
  readonly force: Expr | undefined;
  readonly follow: Expr;
  readonly recurse: Expr | undefined;
  readonly keepsTimes: boolean;
}

const fileStates: Readonly<Record<string, (file: FileTask) => readonly StepDraft[]>> = {
  directory({ task, path, attributes, follow, recurse }) {
    const isRecursive = isPossible(isTrue(recurse));
    if (isRecursive && attributes.symbolicMode)
      task.manual(
        "A directory step cannot apply a relative mode recursively. Write an octal mode, or a command step.",
      );
    if (isRecursive && attributes.mode && !setsOnlyDirectoryBits(task, attributes.mode))
      forbid(
        task,
        and(isTrue(recurse), isSet(attributes.mode)),
        "With recurse, mode makes every file executable, which a directory step does not. A mode such as u=rwX,g=rX,o=rX has a translation.",
      );
    if (mayCreateSpecialParents(task, path, attributes)) task.differ("parent-directories");
    const ownership = ownershipSettings(attributes);
    // Ansible ignores recurse without attributes, whereas the step rejects it.
    const settings = {
      path,
      ...ownership,
      recurse: Object.values(ownership).some(Boolean) ? recurse : undefined,
      follow,
    };
    return [
      { kind: "directory", settings, shell: shellIfPlain(attributes, sh`mkdir -p ${path}`) },
      ...symbolicModeStep(path, attributes),
    ];
  },
  link: (file) => linkSteps(file, undefined),
  hard: (file) => linkSteps(file, "hard"),
  touch({ task, path, attributes, keepsTimes }) {
    // Like Ansible, this fails for a dangling link. touch alone would create its target.
    const run = sh`(test -e ${path} || (set -C; : >${path})) && touch -c ${path}`;
    if (!keepsTimes && !task.isHandler) task.differ("touch-once");
    const unless = task.isHandler && !keepsTimes ? undefined : sh`test -e ${path}`;
    return [{ kind: "command", settings: { run, unless }, key: path }, ...permissionsStep(path, attributes)];
  },
  file({ task, path, attributes, follow }) {
    restrict(task, "follow", follow, [true]);
    const steps = permissionsStep(path, attributes).map((step) => ({ ...step, suffix: undefined }));
    // Playbooks ignore the failure to skip missing files. A failed step would appear in every later plan.
    if (task.ignoresFailure && steps[0])
      return [
        {
          kind: "stat",
          suffix: "existing",
          settings: { path, follow },
          when: steps[0].when,
          isAuxiliary: true,
        },
        { ...steps[0], whenRead: (stat) => equals(index(stat, "exists"), true) },
      ];
    return steps.length > 0 ? steps : [conditionalCommand(sh`ls -d ${path}`, sh`test -e ${path}`, path)];
  },
  absent({ path }) {
    const shell = sh`rm -rf -- ${path}`;
    return outline(path).startsWith("~")
      ? [conditionalCommand(shell, sh`! ls -d ${path}`, path)]
      : [{ kind: "absent", settings: { path, recurse: true }, shell }];
  },
};

/** Checks whether a recursive mode leaves the execute, setuid and setgid bits to directories, as a `directory` step does. */
function setsOnlyDirectoryBits(task: ModuleTask, mode: Expr): boolean {
  if (hasSample(task, task.take("mode"), /^[^xs]*X[^xs]*$/)) return true;
  const samples = listSamples(task, mode);
  return samples.length > 0 && samples.every((one) => /^0?[0246]{3}$/.test(String(one)));
}

const shellIfPlain = (attributes: FileAttributes, command: Expr): Expr | undefined =>
  Object.values(attributes).some(Boolean) ? undefined : command;

function linkSteps(
  { task, path, src, force, follow, attributes }: FileTask,
  kind: "hard" | undefined,
): readonly StepDraft[] {
  const target = src ?? task.manual("The link has no src. Write the step by hand.");
  if (outline(target).startsWith("~"))
    task.manual("The target of the link starts with ~. Write an absolute path.");
  const isOwnedByRoot = [attributes.owner, attributes.group].every(
    (one) => !one || literalValue(one) === "root",
  );
  if (kind === undefined && !isOwnedByRoot)
    forbid(task, not(follow), "A link step cannot set the owner or group of the link itself.");
  // Ansible applies the attributes to the target of the link.
  const targetSteps = () => permissionsStep(path, attributes, { ignore_missing: true });
  return [
    {
      kind: "link",
      settings: { path, target, kind, force },
      needsParent: path,
      shell: kind ? undefined : sh`ln -sfT -- ${target} ${path}`,
    },
    ...branch(kind ? literal(true) : follow, targetSteps),
  ];
}

/** Returns the states that a `file` task needs steps for. For a computed state, these are the plausible ones. */
function listFileStates(task: ModuleTask, state: Expr): readonly string[] {
  const possible = Object.keys(fileStates).filter((name) => isPossible(equals(state, name)));
  if (possible.length > 0 && possible.length < Object.keys(fileStates).length) return possible;
  const used = possible.filter(
    (name) => hasSample(task, state, new RegExp(`^${name}$`)) && name !== "absent",
  );
  const states = [...(used.length > 0 ? used : [task.has("src") ? "link" : "directory"]), "absent"];
  restrict(task, "state", state, states);
  return states;
}

const file: ModuleTranslator = {
  names: ["file"],
  becomes:
    "`directory`, `link`, `permissions` or `absent`, depending on `state`. For `touch`, a `command` that creates the file.",
  translate(task) {
    const recurse = task.takeBool("recurse");
    const state = orElse(task.takeString("state"), literalValue(recurse) === true ? "directory" : "file");
    const states = listFileStates(task, state);
    const times = ["modification_time", "access_time"].map((name) => {
      const time = task.takeString(name);
      restrict(task, name, time, states.includes("touch") ? ["preserve", "now"] : ["preserve"]);
      return literalValue(time);
    });
    const parameters: FileTask = {
      task,
      path: takePath(task, "path", "dest", "name"),
      attributes: takeFileAttributes(task, states.includes("directory")),
      src: task.has("src") ? takePath(task, "src") : task.takeString("src"),
      force: task.takeBool("force"),
      follow: orElse(task.takeBool("follow"), true),
      recurse,
      keepsTimes: times.every((time) => time === "preserve"),
    };
    if (states.includes("file"))
      demand(
        task,
        not(and(equals(state, "file"), isSet(parameters.src))),
        "The parameter src needs the state link or hard.",
      );
    return states.flatMap((name, at) =>
      branch(equals(state, name), () =>
        fileStates[name]!(parameters).map((draft) => ({
          ...draft,
          suffix: at === 0 ? draft.suffix : [name, draft.suffix].filter(Boolean).join("_"),
          result: () => ({ path: parameters.path, dest: parameters.path }),
        })),
      ),
    );
  },
};

const assemble: ModuleTranslator = {
  names: ["assemble"],
  becomes: "`fragments`, for parts on the host.",
  translate(task) {
    takeDefaults(task, { remote_src: true, ignore_hidden: true });
    task.differ("assembled-parts");
    const [path, attributes, delimiter] = [
      takePath(task, "dest"),
      takeFileAttributes(task),
      task.takeString("delimiter"),
    ];
    const separator =
      delimiter &&
      onlyIf(
        isSet(delimiter),
        editOutline(delimiter, (text) => text.replaceAll("\\n", "\n").replace(/\n?$/, "\n")),
      );
    const settings = {
      path,
      directory: takePath(task, "src"),
      separator,
      ...ownershipSettings(attributes),
      ...takeWriteSettings(task),
    };
    return [{ kind: "fragments", settings, needsParent: path }, ...symbolicModeStep(path, attributes)];
  },
};

export const fileTranslators: readonly ModuleTranslator[] = [file, assemble];
