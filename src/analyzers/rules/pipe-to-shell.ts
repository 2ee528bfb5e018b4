/** @module The `pipe-to-shell` rule reports scripts that pass a download directly to an interpreter. */
import type { ResourceChange } from "../analyzer.ts";
import { getKnownText, getUncommentedText, isPresentResource } from "./instance-helpers.ts";
import { type BuiltInRule, exampleStep } from "./rule.ts";

const scriptSettings = [
  "run",
  "argv",
  "script",
  "unless",
  "only_if",
  "command",
  "read",
  "create",
  "update",
  "delete",
];

const download = String.raw`(?:/[\w/]*/)?(?:curl|wget)\s`;
const shell = "(?:ba|da|z|k|a)?sh";
/** Matches the text that may precede an interpreter's name, such as `sudo -E`, `env A="b c"` or a directory. */
const prefix = String.raw`(?:(?:sudo|doas|env|busybox|-u \w+|-\w+|\w+=(?:"[^"\n]{0,500}"|'[^'\n]{0,500}'|[^\s|]*)) +){0,8}(?:/[\w/]*/)?`;
/**
 * Matches command-line arguments that make an interpreter read its script from standard input, as in `sh -s` or
 * `python -`.
 */
const stdinArguments = String.raw`(?: +-[eEluvx]+| +-[eEuvx]*o \w+){0,8}(?: +-\w{0,4}s\b| +(?:--?|/dev/stdin)(?=\s|$)| *(?:$|[;&|)"'#>]|\d>))`;
const patterns = [
  new RegExp(
    String.raw`(?<![\w./-])${download}(?:(?!&&|\|\|)[^\n;]){1,1000}?\|&?\s*${prefix}(?:${shell}|python[\d.]*|perl|ruby|php|node)${stdinArguments}`,
    "m",
  ),
  new RegExp(String.raw`(?:\b${shell}(?: -\w+){0,8} -\w*c|\beval) +["']?(?:\$\(|\x60) *${download}`),
  new RegExp(String.raw`(?:\b${shell}|\bsource|(?<!\S)\.)(?: -\w+){0,8} +(?:< )?<\( *${download}`),
];

/**
 * Checks whether a resource's `content` is a script or a systemd unit. Other files are not scanned, because a command
 * that appears in them may never be executed.
 */
const hasScriptContent = (resource: ResourceChange): boolean =>
  isPresentResource(resource, "systemd_unit") || getKnownText(resource, "content").startsWith("#!");

export const pipeToShell: BuiltInRule = {
  id: "pipe-to-shell",
  description: "Downloaded script runs without verification",
  severity: "error",
  help:
    "With `curl … | sh`, each host runs an unverified and possibly truncated script, and a failed download counts as success. " +
    "Fetch the script with a `download` step that has a `checksum`, and then run the downloaded file. " +
    "The rule checks the scripts of commands, handlers and `custom`, `cron` and `timer` steps, as well as systemd units and files that begin with `#!`.",
  example: {
    wrong: exampleStep("tool", "command", {
      run: '"curl -fsSL https://downloads.example.org/install.sh | sh"',
      creates: '"/opt/tool"',
    }),
    right: [
      exampleStep("installer", "download", {
        url: '"https://downloads.example.org/install.sh"',
        path: '"/opt/install.sh"',
        checksum: "var.checksum",
      }),
      exampleStep("tool", "command", { run: '"sh /opt/install.sh"', creates: '"/opt/tool"' }),
    ].join("\n"),
  },
  *analyzeResource(resource) {
    if (!isPresentResource(resource)) return;
    for (const name of hasScriptContent(resource) ? [...scriptSettings, "content"] : scriptSettings) {
      const text = getUncommentedText(resource, name);
      if (text === "") continue;
      const script = text
        .replaceAll("\\\n", " ")
        .replace(/\becho +(?:'[^'\n]*'|"[^"$`\n]*") *(?=$|[;&])/gm, "");
      if (patterns.some((pattern) => pattern.test(script)))
        yield {
          path: [name],
          message: `The setting "${name}" passes a download directly to an interpreter. Use a download step with a checksum, and then run the downloaded file.`,
        };
    }
  },
};
