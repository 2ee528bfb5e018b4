/**
 * @module Keeps CI runners from executing lines of output as logging commands. With such a command, text from a host or a
 * pull request could forge annotations, mask output, or set variables of the job.
 *
 * Sources: "Workflow commands for GitHub Actions", "Logging commands" of Azure Pipelines, "Service messages" of TeamCity.
 */

/** The start of a line with a command. GitHub's runner ignores leading white space. */
const commandLine = /^(?=[^\S\n]*(?:::[^\n]*::|##(?:vso|teamcity)?\[))/gim;

/** The part of `##[`, `##vso[` and `##teamcity[` before the bracket. Runners recognize these anywhere in a line. */
const inlineCommand = /(##(?:vso|teamcity)?)\[/gi;

/** Prefixes lines that start with a logging command with `| `, and puts a backslash before the bracket of `##[`. */
export const escapeCiCommands = (text: string): string =>
  text.replace(commandLine, "| ").replace(inlineCommand, "$1\\[");

/** Escapes logging commands in a JSON document without changing its value. They can only occur inside strings. */
export const escapeCiCommandsInJson = (json: string): string => json.replace(inlineCommand, "$1\\u005b");

/** Escapes logging commands in the text of an HTML element without changing how it is displayed. */
export const escapeCiCommandsInHtml = (html: string): string =>
  html.replace(/^([^\S\n]*):(?=:)/gm, "$1&#58;").replace(inlineCommand, "$1&#91;");
