import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { listSecretEncodings } from "../../../src/diagnostics/secret-encodings.ts";
import { createStringMasker } from "../../../src/diagnostics/string-masker.ts";
import { measureCpuSeconds } from "../../support/timing.ts";

const shell = (program: string, script: string, secret: string): string =>
  execFileSync(program, ["-c", `{ ${script}; } 2>&1`, program, secret], { encoding: "utf8" });

/** Imitates an XML serializer that writes double and single quotes as given. */
const xml = (double: string, single: string) => (secret: string) =>
  secret.replace(
    /[&<>"']/g,
    (one) => ({ "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': double })[one] ?? single,
  );

/**
 * Functions that print a secret as various programs would. The shells receive it as an argument or as the variable `S`.
 */
const printers: Readonly<Record<string, (secret: string) => string>> = {
  "verbatim text": (secret) => `x ${secret} y`,
  "a URL component": (secret) => `?q=${encodeURIComponent(secret)}`,
  "form data": (secret) => new URLSearchParams({ q: secret }).toString(),
  "lower-case percent-encoding": (secret) =>
    encodeURIComponent(secret).replace(/%../g, (one) => one.toLowerCase()),
  "Python's URL encoding": (secret) =>
    shell(
      "sh",
      `python3 -S -c 'import sys, urllib.parse; print(urllib.parse.quote(sys.argv[1]))' "$1"`,
      secret,
    ),
  "XML text": xml('"', "'"),
  "an XML attribute": xml("&quot;", "'"),
  "XML with all five entities": xml("&quot;", "&apos;"),
  "Python's HTML escapes": xml("&quot;", "&#x27;"),
  "Go's XML escapes": xml("&#34;", "&#39;"),
  "single quotes in YAML": (secret) => `q: '${secret.replaceAll("'", "''")}'`,
  JSON: (secret) => JSON.stringify({ q: secret }),
  "nested JSON": (secret) => JSON.stringify(JSON.stringify({ q: secret })),
  // This imitates Python's json.dumps.
  "ASCII-only JSON": (secret) =>
    JSON.stringify(secret).replace(
      /[\x80-\uffff]/g,
      (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`,
    ),
  // This imitates Go's encoding/json.
  "HTML-safe JSON": (secret) =>
    JSON.stringify(secret).replace(/[<>&]/g, (one) => `\\u00${one.charCodeAt(0).toString(16)}`),
  "the output of set -x in bash": (secret) => shell("bash", 'S=$1; set -x; : "$S"', secret),
  "the output of set -x in sh": (secret) => shell("sh", 'S=$1; set -x; : "$S"', secret),
  "the output of set in sh": (secret) =>
    shell("sh", "S=$1; set", secret)
      .split("\n")
      .filter((line) => !/^_=/.test(line))
      .join("\n"),
  "the output of export -p in bash": (secret) => shell("bash", 'export S="$1"; export -p', secret),
  "printf %q": (secret) => shell("bash", 'printf %q "$1"', secret),
  "line-wrapped base64": (secret) => shell("sh", 'printf %s "$1" | base64', secret),
  "base64 with surrounding bytes": (secret) =>
    [0, 1, 2, 3].map((n) => Buffer.from(`${"u".repeat(n)}${secret}!`).toString("base64")).join(" "),
  "URL-safe base64": (secret) => Buffer.from(secret).toString("base64url"),
  hexadecimal: (secret) => shell("sh", `printf %s "$1" | od -An -v -tx1 | tr -d ' \\n'`, secret),
};

const secrets = {
  plain: "hunter2-hunter2-hunter2",
  spaces: "correct horse & <battery> staple",
  quotes: `it's "quoted" \\ $HOME \`id\` (x) ~!*`,
  accents: "pässwörtlich größer als ß",
  long: "0123456789abcdef/+=&".repeat(10),
};

/** The longest fragment that may stay unmasked. The ends of an encoded secret can depend on the adjacent bytes. */
const maxVisibleLength = 5;

test.each(Object.entries(printers))("masks a secret in %s", (_, print) => {
  for (const secret of Object.values(secrets)) {
    const { add, hide } = createStringMasker("\0");
    for (const form of listSecretEncodings(secret)) add(form);
    const text = print(secret);
    const shown = hide(text);
    expect(shown).toContain("\0");
    const empty = print("");
    // Each unmasked fragment must either be too short to matter or also appear in the output for an empty secret.
    const left = shown
      .split(/[\0\s]+/)
      .filter((part) => part.length > maxVisibleLength && !empty.includes(part));
    expect(left).toEqual([]);
  }
});

test("masks a secret with 40,000 lines within the time limit", () => {
  const seconds = measureCpuSeconds(() => {
    const { add, hide } = createStringMasker("(secret)");
    const large = Array.from({ length: 40_000 }, (_, i) => `line ${i} of "it"`).join("\n");
    for (const form of listSecretEncodings(large)) add(form);
    expect(hide(`a ${large} b`)).toBe("a (secret) b");
  });
  expect(seconds).toBeLessThan(10);
});
