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
      // An installed script runs as the function `_conn3x` at the first Tab, which must also complete the word.
      return `#compdef conn3x
autoload -U +X bashcompinit && bashcompinit
${generateBashScript(set)}[[ $funcstack[1] != _conn3x ]] || eval "$_comps[conn3x]"
`;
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
    (command) => `    "${command.name} "*) flags="${listOptionWords(command, set).join(" ")}" ;;\n`,
  );
  const groups = set.groups.map(({ name }) => {
    const inner = set.commands.flatMap((one) =>
      one.name.startsWith(`${name} `) ? [one.name.split(" ")[1]!] : [],
    );
    return `    "${name} ") names="${inner.join(" ")}" ;;\n`;
  });
  // COMP_WORDS would split `-chdir=DIR` into three words. Without a match, the shell completes a file name.
  return `_conn3x_complete() {
  local line="\${COMP_LINE:0:$COMP_POINT}" names="" flags="" command="" word
  local current="\${line##* }"
  line=\${line#* }
  while [[ $line == *" "* ]]; do
    word=\${line%% *} line=\${line#* }
    [[ -z $word || $word == -* ]] || command+="$word "
  done
  case "$command" in
    "" | "help ") names="${listTopLevelNames(set).join(" ")}" flags="-chdir=" ;;
${groups.join("")}${cases.join("")}  esac
  case "$current" in
    *=*) names="" ;;
    -*) names=$flags ;;
  esac
  COMPREPLY=($(compgen -W "$names" -- "$current"))
  [[ \${COMPREPLY[*]} != *= ]] || compopt -o nospace 2>/dev/null
}
complete -o default -F _conn3x_complete conn3x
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
