/** @module Parses the short form of a module's arguments, such as `name=nginx state=present`. */

/** The parameters that modules with a free-form command take out of that command. */
const commandParameters = new Set(
  "creates removes chdir executable warn stdin stdin_add_newline strip_empty_ends".split(" "),
);

const escapes: Readonly<Record<string, string>> = {
  "\\": "\\",
  "'": "'",
  '"': '"',
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
};

const decodeEscapes = (text: string): string =>
  text.replace(/\\(x[\da-f]{2}|u[\da-f]{4}|[\\'"abfnrtv])/gi, (whole, code: string) =>
    code.length > 1 ? String.fromCharCode(Number.parseInt(code.slice(1), 16)) : (escapes[code] ?? whole),
  );

/** Splits a string at the white space outside quotes and Jinja. Each word keeps the white space that follows it. */
function splitWords(text: string): readonly string[] {
  const words = [""];
  let [quote, depth, isAfterSpace] = ["", 0, false];
  for (const [token] of text.matchAll(/\\["']|\{[{%#]|[}%#]\}|[\s\S]/g)) {
    const isSpace = quote === "" && depth === 0 && /^[ \n]$/.test(token);
    if (isAfterSpace && !isSpace) words.push("");
    isAfterSpace = isSpace;
    words[words.length - 1] += token;
    if (/^\{./.test(token)) depth++;
    else if (/^.\}/.test(token)) depth = Math.max(0, depth - 1);
    else if (token === quote) quote = "";
    else if (quote === "" && /^["']$/.test(token)) quote = token;
  }
  return words;
}

/**
 * Returns the parameters in a string. Everything else becomes the parameter `_raw_params`.
 *
 * @param isFreeForm whether the module runs a command, in which most `NAME=VALUE` words are part of that command
 */
export function parseKeyValueArguments(text: string, isFreeForm: boolean): ReadonlyMap<string, string> {
  const parameters = new Map<string, string>();
  let raw = "";
  // A backslash that stands alone continues the line.
  for (const word of splitWords(text).filter((one) => one.trim() !== "\\")) {
    const [, name, value = ""] = /^(\w+)=(.*)$/s.exec(decodeEscapes(word.trimEnd())) ?? [];
    if (name === undefined || (isFreeForm && !commandParameters.has(name))) raw += word;
    else parameters.set(name, /^(["']).*(?<!\\)\1$/s.test(value) ? value.slice(1, -1) : value);
  }
  if (raw.trim() !== "") parameters.set("_raw_params", raw.replace(/ +$/, ""));
  return parameters;
}
