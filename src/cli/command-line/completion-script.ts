/**
 * @module Generates shell completion scripts for commands and options.
 * Source: bash(1) "Programmable Completion", zshcompsys(1), fish-completions(1).
 */
import type { CommandDefinition, CommandRegistry } from "../command.ts";
import { filterVisibleOptions } from "./option.ts";

const shells = ["bash", "zsh", "fish"] as const;

export type CompletionShell = (typeof shells)[number];

export const isShell = (word: string): word is CompletionShell =>
  (shells as readonly string[]).includes(word);

/** Returns the completion script for the given shell. */
export function generateCompletionScript(shell: CompletionShell, set: CommandRegistry): string {
  switch (shell) {
    case "bash":
      return generateBashScript(set);
    case "zsh":
      return `#compdef conn3x\nautoload -U +X bashcompinit && bashcompinit\n${generateBashScript(set)}`;
    case "fish":
      return generateFishScript(set);
  }
}

const listTopLevelNames = ({ commands }: CommandRegistry): readonly string[] => [
  ...new Set([...commands.map(({ name }) => name.split(" ")[0]!), "help"]),
];

/** Returns the completions for a command's options. Options that require a value end with `=`, as in `-state=`. */
const listOptionWords = (command: CommandDefinition, { globals }: CommandRegistry): readonly string[] =>
  filterVisibleOptions([...command.options, ...globals]).map(
    ({ name, kind }) => `-${name}${kind === "flag" ? "" : "="}`,
  );

function generateBashScript(set: CommandRegistry): string {
  const cases = set.commands.map(
    (command) => `    "${command.name}") words="${listOptionWords(command, set).join(" ")}" ;;\n`,
  );
  const groups = set.groups.map(({ name }) => {
    const inner = set.commands.flatMap((one) =>
      one.name.startsWith(`${name} `) ? [one.name.split(" ")[1]!] : [],
    );
    return `    "${name}") words="${inner.join(" ")}" ;;\n`;
  });
  return `_conn3x() {
  local current="\${COMP_WORDS[COMP_CWORD]}" words="" command="" word
  for word in "\${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    case "$word" in
      -*|=) ;;
      *) command="\${command:+$command }$word" ;;
    esac
  done
  case "$command" in
    "") words="${listTopLevelNames(set).join(" ")} -chdir=" ;;
${groups.join("")}${cases.join("")}    help) words="${listTopLevelNames(set).join(" ")}" ;;
  esac
  COMPREPLY=($(compgen -W "$words" -- "$current"))
  if [ \${#COMPREPLY[@]} -eq 0 ]; then
    COMPREPLY=($(compgen -f -- "\${current#*=}"))
  elif [ "\${COMPREPLY[0]: -1}" = "=" ]; then
    compopt -o nospace 2>/dev/null
  fi
}
complete -F _conn3x conn3x
`;
}

function generateFishScript(set: CommandRegistry): string {
  const quoted = (text: string): string => `'${text.replace(/['\\]/g, "\\$&")}'`;
  const lines = ["complete -c conn3x -n __fish_use_subcommand -f"];
  for (const word of listTopLevelNames(set)) {
    const summary =
      set.commands.find(({ name }) => name === word)?.summary ??
      set.groups.find(({ name }) => name === word)?.summary ??
      "Show help for a command";
    lines.push(`complete -c conn3x -n __fish_use_subcommand -a ${word} -d ${quoted(summary)}`);
  }
  for (const command of set.commands) {
    const [first, second] = command.name.split(" ");
    if (second !== undefined) {
      lines.push(
        `complete -c conn3x -n '__fish_seen_subcommand_from ${first}' -a ${second} -d ${quoted(command.summary)}`,
      );
    }
    const condition = `'__fish_seen_subcommand_from ${second ?? first}'`;
    for (const { name, kind, description } of filterVisibleOptions([...command.options, ...set.globals])) {
      const value = kind === "flag" ? "" : " -r";
      lines.push(`complete -c conn3x -n ${condition} -o ${name}${value} -d ${quoted(description)}`);
    }
  }
  return `${lines.join("\n")}\n`;
}
