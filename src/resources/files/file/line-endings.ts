/** @module Rejects content that CRLF line endings break. HCL keeps the carriage returns of heredocs and templates. */
import {
  definiteValue,
  errorAt,
  type Problems,
  parseMode,
  type ValidateRequest,
} from "../../framework/index.ts";
import type { FileSettings } from "./schema.ts";

/** Matches a `#!` line whose carriage return joins a program's name or a shell's option. `#!/bin/perl -w` works. */
const brokenInterpreterLine = /^#![ \t]*(?:\S+|\S*\/env[ \t]+\S+|\S*\/(?:ba|da)?sh[ \t][^\r\n]*)\r\n/;

/** Matches the files of cron and sudo, and those that a login shell reads. */
const linePath =
  /^\/(?:etc\/(?:crontab|profile|sudoers|bash\.bashrc)$|etc\/(?:cron\.d|crontabs|profile\.d|sudoers\.d)\/|var\/spool\/cron\/)|\/\.(?:bashrc|(?:bash_)?profile)$/;

/** Matches a line that ends with CRLF. A carriage return in a comment is harmless. */
const brokenLine = /(?:^|\n)[^#\n]*\r\n/;

/** Returns an error for a script or another file that cannot work because of its carriage returns. */
export function checkLineEndings({ config }: ValidateRequest<FileSettings>): Problems {
  const setting = typeof config.content === "string" ? "content" : "secret_content";
  const [text = "", path = "", mode = "0000"] = [config[setting], config.path, config.mode].map(
    definiteValue,
  );
  const problem =
    brokenInterpreterLine.test(text) && (parseMode(mode) & 0o111) !== 0
      ? 'the script cannot start, because the carriage return becomes part of its "#!" line'
      : linePath.test(path) && brokenLine.test(text)
        ? "the program that reads this file takes the carriage return as part of each line"
        : undefined;
  if (problem === undefined) return undefined;
  const detail = `The content has CRLF line endings, and ${problem}. Save the circuit or template with LF line endings. To keep Git from converting them, add "* text=auto eol=lf" to .gitattributes.`;
  return [errorAt(setting, "carriage-returns-in-file", "File has Windows line endings", detail)];
}
