import { expect, test } from "vitest";
import { stripDirectives, stripShell } from "../../scripts/shell-text.mjs";

test.each([
  ["comments and blank lines", "# a\n\nf() {\n  # it's\n  b # c\n}\n", "f() {\nb\n}"],
  ["a comment after an operator", "a;# b\nc |  # d\n  e", "a;\nc |\ne"],
  ["a line continuation between words", "a \\\n    b", "a b"],
  ["a comment in a quoted command substitution", 'a="$(\n  b # "\n)"', 'a="$(\nb\n)"'],
  [
    "a comment after a pattern",
    'a="$(case b in\n  c) d ;; # e\n  (f) ;;\nesac)"',
    'a="$(case b in\nc) d ;;\n(f) ;;\nesac)"',
  ],
])("removes %s", (_, source, expected) => {
  expect(stripShell(source)).toBe(expected);
});

test.each([
  "echo $# ${#a} ${a#b} ${a##*/} a#b \\# $(a)#b $$#",
  "echo ${a%% #*} ${a:-'} #'}",
  'echo \'\n  # a\n\n\' "\n  # b \\" #\n"',
  'echo "${a#*\n  }" "${a:-" #"}" "${a:-it\'s}"',
  "echo $((1 << 2)) $(((1 + 2) * 3))",
  "echo a\\\n b",
  'echo "$(echo case)  #"',
])("keeps %j", (source) => {
  expect(stripShell(source)).toBe(source);
});

test.each([
  ["cat <<END\n# a\nEND", "Line 1: Here-documents"],
  ["a\nb=`c`", "Line 2: Backquotes"],
  ["echo 'a", "Unclosed single quote"],
  ['echo "a', 'Unclosed "'],
  ["a)", "Unmatched parenthesis"],
])("rejects %j", (source, message) => {
  expect(() => stripShell(source)).toThrow(message);
});

test("removes only ShellCheck's directives from templates", () => {
  const directive = "# shellcheck disable=SC2086 # It is a list.\n";
  expect(stripDirectives(`script\`${directive}a $b\n  ${directive}  c $b\n# d\``)).toBe(
    "script`a $b\n  c $b\n# d`",
  );
});
