/**
 * Imports `.sh` files as text, in esbuild and in Vitest. Comments, blank lines and indentation are removed while building, so they
 * cost neither start-up time nor bytes on the connection. A `.py` file is imported unchanged.
 */
import { readFile } from "node:fs/promises";
import { join, sep } from "node:path";

/**
 * Removes comments, blank lines, indentation and line continuations from POSIX shell code. Quoted text and parameter expansions stay
 * exactly as they are. The result has no final newline. The rules are those of POSIX, Shell Command Language, 2.2 and 2.3.
 *
 * @param {string} source
 * @returns {string}
 * @throws {SyntaxError} for unbalanced quotes or brackets, and for here-documents and backquotes, which are not supported
 */
export function stripShell(source) {
  /** The constructs that are open, innermost last: `"`, `${`, `"${` (inside double quotes), `((`, `(`, `$(` or `case`. */
  const open = [];
  let output = "";
  let position = 0;
  let lineStart = 0;
  let startsWord = true;

  const fail = (problem) => {
    throw new SyntaxError(`Line ${source.slice(0, position).split("\n").length}: ${problem}`);
  };
  /** Advances past the pattern if it matches here, and returns the matched text. */
  const skip = (pattern) => {
    pattern.lastIndex = position;
    const text = pattern.exec(source)?.[0];
    position += text?.length ?? 0;
    return text;
  };
  const copy = (pattern) => {
    const text = skip(pattern);
    output += text ?? "";
    return text !== undefined;
  };

  /** Handles blanks, comments and operators, which have a meaning only outside quotes and expansions. */
  function readSeparator() {
    const startsLine = output.length === lineStart;
    if (startsWord && skip(/[ \t]*#.*/y)) return true;
    if (skip(/[ \t]*\n/y)) {
      if (!startsLine) output += "\n";
      lineStart = output.length;
    } else if (skip(/[ \t]+(?:\\\n[ \t]*)?/y)) {
      if (!startsLine && skip(/#.*/y) === undefined) output += " ";
    } else if (skip(/<</y)) fail("Here-documents are not supported. Use printf.");
    else if (copy(/\(/y)) open.push("(");
    else if (copy(/\)/y)) {
      // Inside `case`, an unmatched parenthesis ends a pattern.
      if (open.length === 0) fail("Unmatched parenthesis.");
      if (open.at(-1) !== "case" && open.pop() === "$(") {
        startsWord = false;
        return true;
      }
    } else if (!copy(/[;&|<>]/y)) return false;
    startsWord = true;
    return true;
  }

  function readKeyword() {
    if (
      !startsWord ||
      !/(?:^|[\n;&|(){!]|\b(?:if|then|elif|else|while|until|do|in)) *$/.test(output.slice(-16))
    )
      return false;
    if (copy(/case(?=[ \t])/y)) open.push("case");
    else if (open.at(-1) === "case" && copy(/esac(?![^\s;&|)<>])/y)) open.pop();
    else return false;
    startsWord = false;
    return true;
  }

  function readWordPart(context) {
    const isQuoted = context === '"' || context === '"${';
    startsWord = false;
    if (copy(/\\[\s\S]|\$[$#]/y)) return;
    if (copy(/\$\(\(/y)) open.push("((", "((");
    else if (copy(/\$\(/y)) {
      open.push("$(");
      startsWord = true;
    } else if (copy(/\$\{/y)) open.push(isQuoted ? '"${' : "${");
    else if (skip(/`/y)) fail("Backquotes are not supported. Use $(…).");
    else if (copy(/"/y)) context === '"' ? open.pop() : open.push('"');
    else if (context?.endsWith("${") && copy(/\}/y)) open.pop();
    else if (context === "((" && copy(/\(/y)) open.push("((");
    else if (context === "((" && copy(/\)/y)) open.pop();
    else if (!isQuoted && source[position] === "'") copy(/'[^']*'/y) || fail("Unclosed single quote.");
    else copy(/[\s\S]/y);
  }

  while (position < source.length) {
    const context = open.at(-1);
    const isCode = [undefined, "(", "$(", "case"].includes(context);
    if (!(isCode && (readSeparator() || readKeyword()))) readWordPart(context);
  }
  if (open.length > 0) fail(`Unclosed ${open.at(-1)}.`);
  return output.replace(/\n$/, "");
}

/**
 * Removes the lines of a TypeScript file that suppress a ShellCheck finding inside a template. Tests keep these lines, because
 * ShellCheck reads the rendered templates.
 *
 * @param {string} source
 * @returns {string}
 */
export const stripDirectives = (source) =>
  source.replace(/(?<=^|(?:script|raw|raw\()`)[ \t]*# shellcheck disable=[^`\n]*\n/gm, "");

async function loadShellModule(path) {
  const source = await readFile(path, "utf8");
  try {
    return `export default ${JSON.stringify(path.endsWith(".sh") ? stripShell(source) : source)};`;
  } catch (error) {
    throw new Error(`${path}: ${error.message}`, { cause: error });
  }
}

const productFolders = ["src", "provider"].map((name) => join(import.meta.dirname, "..", name, sep));

export const esbuildShellText = {
  name: "shell-text",
  setup({ onLoad }) {
    onLoad({ filter: /\.(?:sh|py)$/ }, async ({ path }) => ({ contents: await loadShellModule(path) }));
    onLoad({ filter: /\.ts$/ }, async ({ path }) =>
      productFolders.some((folder) => path.startsWith(folder))
        ? { contents: stripDirectives(await readFile(path, "utf8")), loader: "ts" }
        : undefined,
    );
  },
};

export const viteShellText = {
  name: "shell-text",
  enforce: "pre",
  load: { filter: { id: /\.(?:sh|py)$/ }, handler: loadShellModule },
};
