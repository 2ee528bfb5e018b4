/** @module Lists the encodings in which a secret can appear in output, so that all of them can be masked. */
import { percentEncode, replaceLoneSurrogates, toUnicodeEscape } from "../values/lexical-rules.ts";

/**
 * Returns a secret and each of its lines, both verbatim and escaped for shells, JSON, URLs, XML and YAML, as well as
 * the secret's base64 and hexadecimal encodings. The result has no duplicates, but some entries may be too short to mask.
 */
export function listSecretEncodings(secret: string): readonly string[] {
  const bytes = Buffer.from(secret, "utf8");
  const encode = secret.length > maxLengthForAllForms ? commonForms : allForms;
  const written = [secret, ...secret.split(/\r?\n/)].flatMap((text) =>
    needsNoEscaping.test(text) ? [text] : encode(text),
  );
  const encoded = [...base64Forms(bytes), bytes.toString("hex"), bytes.toString("hex").toUpperCase()];
  return [...new Set([...written, ...encoded])];
}

/**
 * Secrets longer than this many characters are masked only in their most common encodings. Such secrets are file
 * contents, which never appear in URLs, for example.
 */
const maxLengthForAllForms = 32 * 1024;

const allForms = (text: string): readonly string[] => [
  text,
  ...shellForms(text),
  ...jsonForms(text),
  ...urlForms(text),
  ...xmlForms(text),
  // YAML doubles a single quote inside single quotes.
  text.replaceAll("'", "''"),
];

const commonForms = (text: string): readonly string[] => [
  text,
  escapeSingleQuotes(text),
  escapeSingleQuotes(escapeSingleQuotes(text)),
  JSON.stringify(text).slice(1, -1),
];

/** Matches strings that do not need escaping in a shell, in JSON or in a URL. */
const needsNoEscaping = /^[\w.-]*$/;

/**
 * Returns the ways a string can look after shell escaping. These include single quoting (applied twice under `become`),
 * `set -x` output from dash and bash, and `printf %q` output.
 */
function shellForms(text: string): readonly string[] {
  const quoted = escapeSingleQuotes(text);
  const ansi = text.replace(/[\\'\n\r\t]/g, (one) => ansiEscapes[one]!);
  const octal = ansi.replace(/[^ -~]+/gu, toOctalEscapes);
  return [
    quoted,
    escapeSingleQuotes(quoted),
    text.replaceAll("'", `'"'"'`),
    text.replace(/["\\$`]/g, "\\$&"),
    text.replace(/[\s"'`\\$|&;()<>!{}*[\]?^,]/g, "\\$&"),
    ansi,
    octal,
  ];
}

const escapeSingleQuotes = (text: string): string => text.replaceAll("'", "'\\''");

/** Encodes a string as octal byte escapes, which is how a shell prints non-ASCII characters in the C locale. */
const toOctalEscapes = (text: string): string =>
  [...Buffer.from(text, "utf8")].map((byte) => `\\${byte.toString(8).padStart(3, "0")}`).join("");

const ansiEscapes: Readonly<Record<string, string>> = {
  "\\": "\\\\",
  "'": "\\'",
  "\n": "\\n",
  "\r": "\\r",
  "\t": "\\t",
};

/**
 * Returns the ways in which a string can be escaped in JSON: JavaScript style, Go's HTML-safe style and ASCII-only.
 * Each is also returned double-escaped, for JSON that is embedded in a JSON string.
 */
function jsonForms(text: string): readonly string[] {
  const json = JSON.stringify(text).slice(1, -1);
  const forms = [
    json,
    json.replace(/[<>&\u2028\u2029]/g, toUnicodeEscape),
    json.replace(/[^ -~]/g, toUnicodeEscape),
  ];
  return [...forms, ...forms.map((form) => JSON.stringify(form).slice(1, -1)), json.replaceAll("/", "\\/")];
}

/**
 * Returns the percent-encoded forms of a string for URL components and form data, with upper-case and lower-case
 * digits.
 */
function urlForms(text: string): readonly string[] {
  const wellFormed = replaceLoneSurrogates(text);
  const part = encodeURIComponent(wellFormed);
  const strict = percentEncode(wellFormed);
  const form = strict.replaceAll("%2A", "*").replaceAll("~", "%7E").replaceAll("%20", "+");
  // Python's `urllib.parse.quote` keeps slashes.
  const forms = [part, strict, strict.replaceAll("%2F", "/"), strict.replaceAll("%20", "+"), form];
  return [...forms, ...forms.map((one) => one.replace(/%../g, (digits) => digits.toLowerCase()))];
}

/** Returns the forms of a string in XML and HTML. Programs differ in whether and how they escape quotes. */
function xmlForms(text: string): readonly string[] {
  const escaped = text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
  return ['"', "&quot;", "&#34;"].flatMap((double) =>
    ["'", "&apos;", "&#39;", "&#x27;"].map((single) =>
      escaped.replaceAll('"', double).replaceAll("'", single),
    ),
  );
}

/** The line widths of the `base64` command and of PEM files. */
const base64LineWidths = [76, 64];

/**
 * Returns the base64 forms of a byte string in the standard and URL-safe alphabets, and wrapped into lines.
 *
 * A secret inside larger data can have any of three alignments. The first and last characters then depend on the
 * adjacent bytes, so they are omitted.
 */
function base64Forms(bytes: Buffer): readonly string[] {
  const whole = bytes.toString("base64").replace(/=+$/, "");
  const within = [0, 1, 2].map((before) => {
    const text = Buffer.concat([Buffer.alloc(before), bytes])
      .toString("base64")
      .replace(/=+$/, "");
    return text.slice(Math.ceil((before * 8) / 6), Math.floor(((before + bytes.length) * 8) / 6));
  });
  const forms = [whole, ...within];
  const lines = base64LineWidths.flatMap((width) =>
    whole.length > width ? (whole.match(new RegExp(`.{1,${width}}`, "g")) ?? []) : [],
  );
  return [...forms, ...forms.map(toUrlAlphabet), ...lines];
}

const toUrlAlphabet = (text: string): string => text.replaceAll("+", "-").replaceAll("/", "_");
