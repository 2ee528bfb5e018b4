import { JinjaError, type JinjaLocation } from "../jinja-error.ts";

/** The settings of the lexer, with the defaults of Ansible. A `#jinja2:` header uses these names. */
export const defaultSyntax = {
  block_start_string: "{%",
  block_end_string: "%}",
  variable_start_string: "{{",
  variable_end_string: "}}",
  comment_start_string: "{#",
  comment_end_string: "#}",
  trim_blocks: true,
  lstrip_blocks: false,
  newline_sequence: "\n",
  keep_trailing_newline: false,
};

export type SyntaxOptions = Readonly<typeof defaultSyntax>;

const headerPrefix = "#jinja2:";

/** Returns whether Ansible treats a string as a template. */
export function isTemplate(source: string, syntax: SyntaxOptions = defaultSyntax): boolean {
  return (
    source.includes(syntax.variable_start_string) ||
    source.includes(syntax.block_start_string) ||
    source.includes(syntax.comment_start_string) ||
    source.startsWith(headerPrefix)
  );
}

/**
 * Applies the `#jinja2:` header of a template, if it has one.
 * @returns the settings, the rest of the template, and the location of the rest
 */
export function readHeader(
  source: string,
  base: SyntaxOptions,
  origin: JinjaLocation,
): { syntax: SyntaxOptions; body: string; origin: JinjaLocation } {
  if (!source.startsWith(headerPrefix)) return { syntax: base, body: source, origin };
  const end = source.indexOf("\n");
  if (end < 0) throw new JinjaError("syntax", "The #jinja2: header must end with a newline.", origin);
  const syntax: Record<string, string | boolean> = { ...base };
  for (const pair of source.slice(headerPrefix.length, end).split(",")) {
    const [, name = "", text = ""] = /^(\w+)\s*:\s*(\S.*)$/.exec(pair.trim()) ?? [];
    const value = parseSetting(text);
    const isValid =
      Object.hasOwn(base, name) &&
      typeof value === typeof syntax[name] &&
      (name !== "newline_sequence" || /^(\r\n?|\n)$/.test(String(value)));
    if (value === undefined || !isValid) {
      const reason = `The #jinja2: header has an invalid or unsupported setting. Write NAME: VALUE, where VALUE is True, False or a quoted string, and NAME is one of ${Object.keys(base).join(", ")}.`;
      throw new JinjaError("syntax", reason, origin);
    }
    syntax[name] = value;
  }
  const rest = { file: origin.file, line: origin.line + 1 };
  return { syntax: syntax as SyntaxOptions, body: source.slice(end + 1), origin: rest };
}

function parseSetting(text: string): string | boolean | undefined {
  if (text === "True" || text === "False") return text === "True";
  const [, , content] = /^(['"])((?:[^\\'"]|\\[rn])+)\1$/.exec(text) ?? [];
  return content?.replaceAll("\\n", "\n").replaceAll("\\r", "\r");
}
