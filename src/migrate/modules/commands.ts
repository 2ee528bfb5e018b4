/** @module Translates the modules that run commands and scripts. */
import { call, type Expr, hcl, list, literalValue, template } from "../expression/expr.ts";
import { conditional, mapValue, orElse } from "../expression/logic.ts";
import { asString } from "../expression/parameter-types.ts";
import type { ModuleTask, ModuleTranslator, Settings, StepDraft } from "./module-translator.ts";
import { hasSample, takeDefaults, takeRequired } from "./parameters/choices.ts";
import { exposeHome } from "./parameters/file-attributes.ts";
import { sh } from "./parameters/shell-words.ts";
import { editOutline, matchParts, outline, splitAt, textIfSet } from "./parameters/strings.ts";

/** Builds a test that a path exists. As in Ansible, the path can have wildcards and be relative to the working directory. */
function testPath(path: Expr): Expr {
  const pieces = splitAt(path, /([*?]|\[[\w!-]+\])/);
  return template(
    "ls -d -- ",
    ...pieces.map((piece, at) => (at % 2 === 1 || literalValue(piece) === "" ? piece : sh`${piece}`)),
  );
}

/** Takes the parameters that all commands share, and returns the step. */
function commandSteps(task: ModuleTask, body: Settings): readonly StepDraft[] {
  const [creates, removes] = [task.takeString("creates"), task.takeString("removes")].map(
    (path) => path && exposeHome(task, path),
  );
  const isPlain = creates && /^[/\0][^*?[]*$/.test(outline(creates)) && !hasSample(task, creates, /^[^/]/);
  if (hasSample(task, creates, /[*?[]/) && !/[*?[]/.test(outline(creates!)))
    task.manual("The parameter creates is a computed pattern. Write the check in the setting unless.");
  const guards = {
    creates: isPlain ? creates : undefined,
    unless: creates && !isPlain ? mapValue(creates, testPath) : undefined,
    only_if: removes && mapValue(removes, testPath),
  };
  return [
    { kind: "command", settings: { ...body, cwd: task.takeString("chdir"), ...guards }, isOrdered: true },
  ];
}

function takeInput(task: ModuleTask): Expr | undefined {
  const [input, addsNewline] = [task.takeString("stdin"), orElse(task.takeBool("stdin_add_newline"), true)];
  return input && mapValue(input, (text) => template(text, conditional(addsNewline, "\n", "")));
}

const takeLine = (task: ModuleTask): Expr =>
  editOutline(takeRequired(task, "cmd", "_raw_params"), (text) => text.trim());

/** Takes the program and its arguments, which Ansible runs without a shell. */
function takeArguments(task: ModuleTask): Settings {
  const expands = orElse(task.takeBool("expand_argument_vars"), true);
  const listed = task.takeList("argv");
  // Python prints a boolean as True, and HCL as true.
  const items =
    listed?.shape?.kind === "list"
      ? list(listed.shape.items.map((one) => (one.type === "bool" ? asString(one) : one)))
      : listed;
  const mayOmit = items?.shape?.kind === "list" && items.shape.items.some((one) => one.nullable);
  const argv = mayOmit ? hcl("list")`[for word in ${items} : word if word != null]` : items;
  const given = argv ?? takeLine(task);
  const text = literalValue(given);
  // The shell only splits such a line, but its own echo treats options differently from the program.
  if (typeof text === "string" && /^(?!echo -|\w+=)[\w ./:=,@%+-]+$/.test(text)) return { run: given };
  const split = argv ?? call("list", "provider::conn3x::split_arguments", given);
  const words = text === undefined ? undefined : task.evaluate(split);
  const mayExpand = !task.sample(split)?.length || hasSample(task, split, /^~|\$\{?[A-Za-z_]/);
  return {
    argv: Array.isArray(words) ? list(words.map(String)) : split,
    expand_argv: mayExpand ? expands : undefined,
  };
}

const command: ModuleTranslator = {
  names: ["command"],
  becomes:
    "`command`, or `query` with `changed_when: false`. A line with variables or special characters becomes `argv`. `expand_argv` is set unless the project's values are known to contain no `~` or `$NAME`.",
  translate(task) {
    takeDefaults(task, { strip_empty_ends: true });
    return commandSteps(task, { ...takeArguments(task), stdin: takeInput(task) });
  },
};

const shell: ModuleTranslator = {
  names: ["shell", "raw"],
  becomes: "`command`, or `query` with `changed_when: false`.",
  translate(task) {
    const [line, stdin, executable] = [takeLine(task), takeInput(task), task.takeString("executable")];
    const isMultiline = outline(line).includes("\n");
    if (executable === undefined || literalValue(executable) === "/bin/sh")
      return commandSteps(task, { run: isMultiline ? template(line, "\n") : line, stdin });
    const interpreter = orElse(executable, "/bin/sh");
    if (stdin || !/sh$/.test(outline(interpreter)))
      return commandSteps(task, { run: sh`${interpreter} -c ${line}`, stdin });
    // The interpreter reads the script from standard input, where a command could consume the remaining lines.
    const script = isMultiline ? template("{\n", line, "\n} </dev/null\n") : line;
    return commandSteps(task, { script, interpreter: list([interpreter]) });
  },
};

const script: ModuleTranslator = {
  names: ["script"],
  becomes: "A `command` that runs the script from a temporary file.",
  translate(task) {
    const [name, words] =
      matchParts(takeLine(task), /^([^\s"']+)(.*)$/s) ??
      task.manual("The name of the script is quoted. Write the command by hand.");
    const interpreter = textIfSet(task.takeString("executable"), (one) => template(one, " "));
    // Unlike the arguments of `command`, those of a script pass through the shell.
    const run = template(
      `t=$(mktemp) && trap 'rm -f "$t"' EXIT && cat >"$t" && chmod 700 "$t" && `,
      interpreter,
      '"$t"',
      words!,
    );
    return commandSteps(task, { run, stdin: call("string", "file", task.findFile(name!).path) });
  },
};

export const commandTranslators: readonly ModuleTranslator[] = [command, shell, script];
