/**
 * Runs ShellCheck on each `script` template and each `raw` string by itself, with a placeholder for every interpolated value. This
 * reaches the branches that no contract case takes. `rendered.test.ts` checks how the templates fit together.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type ESTree, parseSync, Visitor } from "vite";
import { expect, test } from "vitest";
import { checkScripts, listFiles, repositoryRoot } from "./shellcheck.ts";

/** The checks that do not apply to a fragment with placeholders. */
const inapplicable = [
  // Other fragments set and read the variables, and call the functions.
  ...["SC2034", "SC2154", "SC2317"],
  // A fragment may be a part of a compound command, such as one branch of `case`, which does not parse by itself.
  ...["SC1009", "SC1046", "SC1047", "SC1050", "SC1070", "SC1072", "SC1073", "SC1083", "SC1085", "SC1089"],
  ...["SC1133", "SC1140"],
  // A fragment may be a pattern, an option or another argument, which ShellCheck takes for the name of a command.
  ...["SC2084", "SC2091", "SC2211", "SC2215", "SC2288", "SC2289"],
  // A placeholder is one constant word, but its value may be a number, a list or an expansion, or begin with a space.
  ...["SC2043", "SC2050", "SC2145", "SC2152", "SC2170", "SC2183", "SC2194", "SC2195", "SC2242", "SC3042"],
];

interface Template {
  readonly file: string;
  /** The line of the file on which each line of the text begins. */
  readonly lines: readonly number[];
  readonly text: string;
}

function findTemplates(file: string): readonly Template[] {
  const source = readFileSync(join(repositoryRoot, file), "utf8");
  if (!/script`|raw\(/.test(source)) return [];
  const lineAt = (offset: number) => source.slice(0, offset).split("\n").length;
  const templates: Template[] = [];
  const add = (parts: readonly { readonly start: number; readonly text: string }[]) => {
    const lines = parts.flatMap(({ start, text }, i) =>
      text
        .split("\n")
        .map((_, n) => lineAt(start) + n)
        .slice(i === 0 ? 0 : 1),
    );
    // Such a word is valid as a command, an argument, a variable name and a pattern.
    const text = parts.map((part, i) => (i === 0 ? part.text : `value${i}${part.text}`)).join("");
    templates.push({ file, lines, text });
  };
  const isNamed = (node: ESTree.Node, name: string) => node.type === "Identifier" && node.name === name;
  new Visitor({
    TaggedTemplateExpression({ tag, quasi }) {
      if (isNamed(tag, "script"))
        add(
          quasi.quasis.map(({ start, value }) => ({ start, text: value.raw.replace(/\\(\$\{|`)/g, "$1") })),
        );
    },
    CallExpression({ callee, arguments: [text] }) {
      if (!isNamed(callee, "raw")) return;
      if (text?.type === "Literal") add([{ start: text.start, text: String(text.value) }]);
      if (text?.type === "TemplateLiteral")
        add(text.quasis.map(({ start, value }) => ({ start, text: value.cooked ?? "" })));
    },
  }).visit(parseSync(file, source).program);
  return templates;
}

test("ShellCheck accepts every template", { timeout: 300_000 }, () => {
  const templates = listFiles("src/*.ts", ":!src/*.test.ts").flatMap(findTemplates);
  expect(templates.length).toBeGreaterThan(100);
  const findings = checkScripts(templates, inapplicable).map(
    ({ script, line, code, message }) => `${script.file}:${script.lines[line - 1]}: SC${code} ${message}`,
  );
  expect(findings).toEqual([]);
});
