/** @module Implements `conn3x plugin new`, which creates a plug-in from a template. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { mkdirSync, writeFileSync } from "../../platform/files/write.ts";
import { PluginError } from "../../plugins/program/plugin-error.ts";
import { getPluginKindName } from "../../plugins/resource/resource-type-name.ts";
import { resourcePrefix } from "../../plugins/settings-file.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { SingleValueOptionSpec } from "../command-line/option.ts";

const packagePrefix = "conn3x-kind-";

export async function runPluginNew({
  terminal,
  options,
  args,
}: CommandContext<SingleValueOptionSpec<"language">>): Promise<ExitCode> {
  const language = options.value("language") ?? "typescript";
  // A TypeScript plug-in is an npm package that Conn3x imports. A plug-in in any other language is an executable that
  // implements the gRPC service in `resource.proto`.
  const isProgram = language !== "typescript";
  const prefix = isProgram ? resourcePrefix : packagePrefix;
  const directory = prefix + args[0];
  try {
    const name = getPluginKindName(directory, prefix);
    const files = listTemplateFiles(language, isProgram);
    // This call fails if the directory exists, which prevents existing files from being overwritten.
    mkdirSync(directory);
    for (const [path, source] of files) {
      mkdirSync(dirname(join(directory, path)), { recursive: true });
      writeFileSync(join(directory, path), readFileSync(source, "utf8").replaceAll("KIND_NAME", name));
    }
  } catch (error) {
    terminal.report([
      error instanceof PluginError
        ? error.diagnostic
        : errorDiagnostic(
            "plugin-write-failed",
            "Failed to create plug-in",
            `Could not create ${directory}: ${systemErrorSentence(error)}`,
          ),
    ]);
    return 1;
  }
  terminal.out(`Created ${directory}. Follow its README.md to build, test and use the new plug-in.\n`);
  return 0;
}

/** Returns a map from each relative path in the new plug-in to the template file in the Conn3x package. */
function listTemplateFiles(language: string, isProgram: boolean): ReadonlyMap<string, string> {
  const root = join(__dirname, "..");
  const template = join(root, "templates", language);
  const own = readdirSync(template, { recursive: true, encoding: "utf8" })
    .filter((path) => statSync(join(template, path)).isFile())
    // npm excludes .gitignore files from packages, so the template stores the file without the dot.
    .map((path) => [path === "gitignore" ? ".gitignore" : path, join(template, path)] as const);
  if (!isProgram) return new Map(own);
  return new Map([
    ...own,
    ["README.md", join(root, "templates/README.md")],
    ["resource.proto", join(root, "proto/resource.proto")],
  ]);
}
