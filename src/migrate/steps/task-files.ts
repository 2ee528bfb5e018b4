/** @module Finds the source of a `copy` or `template` task, and the variables of a template. */

import { basename, join, resolve } from "node:path";
import { type JinjaError, scanTemplateFile } from "../../lang/jinja/index.ts";
import { call, type Expr, hcl, list, literal, object, template } from "../expression/expr.ts";
import { conditional, listBranches } from "../expression/logic.ts";
import { type Frame, getProjectText, type Scope } from "../frame.ts";
import { abandon } from "../migration-error.ts";
import type { ModuleTask, Settings } from "../modules/module-translator.ts";
import { claimName, findReferences, toIdentifier } from "../output/unit.ts";
import type { DifferenceName } from "../report/differences.ts";
import { evaluateConstant, sampleValues } from "../variables/constant-values.ts";
import {
  copyToOutput,
  findPath,
  listBaseDirectories,
  listCandidates,
  requirePath,
  toOutputPath,
} from "../variables/controller-files.ts";
import {
  collectJinjaInputs,
  describeJinjaError,
  type JinjaNeeds,
  scanPartially,
} from "../variables/jinja-call.ts";
import { hasSecretHostVariables } from "../variables/secret-values.ts";
import { secretLookup } from "../variables/unknown-values.ts";
import { createScope } from "../variables/variable-scope.ts";

interface Sources {
  /** The path in the output. */
  readonly path: Expr;
  /** The originals that the path may refer to. */
  readonly originals: readonly string[];
}

/** Checks whether Ansible uses a name without searching for it. It expands a leading `~` on the controller. */
const isRooted = (name: string): boolean => /^[/~]/.test(name);

/** Returns the constant text with which a computed string starts. */
function findStart(frame: Frame, value: Expr | string): string {
  if (typeof value === "string") return value;
  const { shape } = frame.body.unit.expand(value);
  return shape?.kind === "template"
    ? findStart(frame, shape.parts[0]!)
    : String(evaluateConstant(frame, value) ?? "");
}

/** Copies the files that a name may refer to. All files of a computed name go into one folder of the output. */
function copySources(frame: Frame, folder: "files" | "templates", name: Expr, guard: Expr): Sources {
  const known = evaluateConstant(frame, name);
  if (known !== undefined) {
    const original = requirePath(frame, folder, String(known));
    return { path: copyToOutput(frame, original), originals: [original] };
  }
  const { files } = frame.run.project;
  const start = findStart(frame, name);
  if (start.startsWith("~") || (start.startsWith("/") && !files.isAllowed(start)))
    abandon(
      "The source is outside the project, and must exist before the plan. Copy it into the configuration, or use a download step.",
    );
  for (const source of frame.body.unit.withDependencies(name.source, frame.loop?.items.source ?? ""))
    for (const input of findReferences("var", source)) frame.body.fileInputs.set(input, folder);
  const home = join(
    listBaseDirectories(frame).find(
      (base) => files.typeOf(join(base, folder)) === "directory" || frame.roles.length > 0,
    ) ?? frame.directory,
    folder,
  );
  const samples = [name, ...listBranches(name)]
    .flatMap((one) => sampleValues(frame, one, guard) ?? sampleValues(frame, one) ?? [])
    .flatMap((one) => (typeof one === "string" && one !== "" ? [one] : []));
  const text = frame.roles.length > 0 ? frame.roles[0]!.yamlText : getProjectText(frame, []);
  // A template that another task names is not meant for this one. If the name depends on facts, any other mention
  // may be one of its values.
  const isSampled = sampleValues(frame, name) !== undefined;
  const sources = [...text.matchAll(/\btemplate:(?:(?!\n *- ).)*?\bsrc[:=] *["']?([^\s"',}]+)/gs)];
  const isForOtherTask = (one: string) =>
    isSampled ? text.includes(basename(one, ".j2")) : sources.some(([, source]) => source === one);
  const possible = [...listCandidates(frame, [home], name)].filter(
    ([one]) => folder === "files" || !isForOtherTask(one),
  );
  const base = frame.body.unit.directory;
  const prefix = toOutputPath(frame, home, "/");
  const location = (prefix.shape?.kind === "template" ? String(prefix.shape.parts[1]) : "").slice(1);
  const found = new Map([
    ...possible,
    ...samples.flatMap((one) => (isRooted(one) ? [] : [[one, findPath(frame, folder, one)] as const])),
  ]);
  const originals = [...found].flatMap(([one, original]) => {
    if (original === undefined) return [];
    if (!`${join(location, one)}/`.match(/^(files|templates|roles|project)\//))
      abandon(`The computed name ${one} leads out of the directory ${folder}.`);
    const contents = files.listCopied(original);
    if (contents.some((path) => files.isEncrypted(path)))
      abandon(`${one} is encrypted with Ansible Vault. Read it with provider::conn3x::ansible_vault.`);
    for (const path of contents)
      frame.run.copies.set(join(base, location, one, path.slice(original.length)), path);
    return [original];
  });
  const isOutside = (one: string) => one.startsWith("~") || !files.isAllowed(resolve(home, one));
  if (samples.some(isOutside))
    frame.run.outcomes.notes.add(
      `The source ${samples.find(isOutside)} is outside the project, and was not copied. Check that the hosts may receive this file from the machine that runs Conn3x.`,
    );
  const isRelative =
    name.shape?.kind === "template" && typeof name.shape.parts[0] === "string"
      ? !isRooted(name.shape.parts[0])
      : samples.length > 0 && !samples.some(isRooted);
  const relative = template(prefix, name);
  const absolute = samples.flatMap((one) => (one.startsWith("/") && files.typeOf(one) ? [one] : []));
  const expanded = hcl("string")`pathexpand(${name})`;
  return {
    path: isRelative ? relative : conditional(hcl("bool")`startswith(${expanded}, "/")`, expanded, relative),
    originals: [...originals, ...absolute],
  };
}

export function findFile({ frame }: Scope, name: Expr, guard: Expr): ReturnType<ModuleTask["findFile"]> {
  const { path, originals } = copySources(frame, "files", name, guard);
  const isKnown = evaluateConstant(frame, name) !== undefined;
  const { files } = frame.run.project;
  const modes = originals.flatMap((one) => files.listCopied(one)).flatMap((one) => files.findMode(one) ?? []);
  return {
    path,
    isDirectory: isKnown ? files.typeOf(originals[0]!) === "directory" : undefined,
    modes: [...new Set(modes)],
  };
}

/** Matches a Jinja expression that builds a dictionary, whose order is lost when it becomes an HCL value. */
const computedDictionary = /jinja_value\(.*(combine|items2dict|from_json|from_yaml|\bdict\()/;

/** Adds a placeholder for each unsupported filter, test or lookup to the variables of a template. */
function addPlaceholders(frame: Frame, errors: readonly JinjaError[], variables: Map<string, Expr>): void {
  for (const error of errors) {
    const { file, line } = error;
    const wanted = toIdentifier(`${basename(file, ".j2")} line ${line}`, "template");
    const name = claimName(new Set(variables.keys()), wanted);
    const problem = describeJinjaError(frame, error).replace(/(?<=is not supported\.) .*/s, "");
    const reason = `${problem} In the copied template, replace the expression with the variable ${name}.`;
    const source = String(frame.run.project.files.read(file)).split("\n")[line - 1] ?? "";
    const manual = call("any", "manual", reason);
    const value = secretLookup.test(source) ? call("any", "sensitive", manual) : manual;
    variables.set(name, frame.body.unit.definePlaceholder(name, value));
  }
}

export function findTemplate(
  scope: Scope,
  name: Expr,
  guard: Expr,
  differ: (name: DifferenceName) => void,
): Settings {
  const { frame } = scope;
  const { files } = frame.run.project;
  const { path, originals } = copySources(frame, "templates", name, guard);
  const templates = originals.filter((one) => files.typeOf(one) === "file");
  const scans = templates.map((one) => scanPartially(frame, (options) => scanTemplateFile(one, options)));
  const isComplete = scans.length > 0 && scans.every((one) => one.isComplete);
  if (!isComplete) differ("computed-variable-names");
  const all = isComplete
    ? []
    : frame.roles.flatMap(({ defaults, vars }) => [...defaults.keys(), ...vars.keys()]);
  const scan: JinjaNeeds = {
    variables: [...new Set([...scans.flatMap(({ variables }) => variables), ...all])],
    files: scans.flatMap((one) => one.files),
    isComplete: scans.every((one) => one.isComplete),
  };
  const text = [...templates, ...scan.files].map((one) => files.read(one).toString()).join("\n");
  const { variables, optional, hosts, searchPath } = collectJinjaInputs(
    createScope({ ...frame, template: { name, path: templates[0] } }, true),
    scan,
    text,
    true,
  );
  if (
    [...variables.values()].some(
      (value) => value.type !== "string" && frame.body.unit.mentions(value, computedDictionary),
    )
  )
    differ("dictionary-order");
  addPlaceholders(
    frame,
    scans.flatMap(({ unsupported }) => unsupported),
    variables,
  );
  return {
    source: path,
    syntax: path.source.endsWith('.j2"') ? undefined : literal("jinja"),
    vars: variables.size > 0 ? object(variables) : undefined,
    optional_vars: optional.length > 0 ? list(optional) : undefined,
    search_path: searchPath.length > 0 ? list(searchPath) : undefined,
    hosts,
    secret: (scan.variables.includes("hostvars") && hasSecretHostVariables(frame)) || undefined,
  };
}
