/** @module Translates a play into a circuit or a procedure. */

import { basename, dirname } from "node:path";
import { type Expr, literal, literalValue, object, reference, template } from "../expression/expr.ts";
import { createBody, enterFrame, type Frame, type PlayState, type Run } from "../frame.ts";
import { abandon, attempt, MigrationError } from "../migration-error.ts";
import { claimName, type Input, toIdentifier, toInputName, Unit } from "../output/unit.ts";
import type { Play } from "../project/project.ts";
import { parseRoleEntry } from "../project/role-entry.ts";
import {
  getComments,
  getEntries,
  getScalar,
  listItems,
  locate,
  scalarAt,
  type YamlNode,
} from "../project/yaml-node.ts";
import { addManualTask } from "../steps/add-member.ts";
import { connectionVariables, overridesInventory, passwordVariables } from "../steps/login.ts";
import { buildLogin, isLocalhost, loginKeywords } from "../steps/step-keywords.ts";
import { loadSelectedVariables } from "../tasks/assignments.ts";
import { announceImports, callRoleEntry } from "../tasks/call-role.ts";
import { convertFlag, convertKeyword } from "../tasks/conditions.ts";
import { addRoleHandlers, flushHandlers, listHandlers, markUnusedHandlers } from "../tasks/handlers.ts";
import { selectFile } from "../tasks/select-file.ts";
import { translateTasks } from "../tasks/translate-tasks.ts";
import { bind } from "../variables/binding.ts";
import { evaluateConstant } from "../variables/constant-values.ts";
import { convertString } from "../variables/convert-value.ts";
import { withDependencies } from "../variables/role-layers.ts";
import { createScope, getInput } from "../variables/variable-scope.ts";
import { assertAssumptions } from "./assert-assumptions.ts";
import { buildHosts, listMatchingHosts } from "./host-pattern.ts";
import { inheritAssignments } from "./inherit-assignments.ts";

/** The keywords that the tasks of a play inherit. */
const inheritedKeywords =
  /^(environment|no_log|ignore_errors|run_once|check_mode|module_defaults|throttle|timeout|tags|become_flags|become_exe|connection)$/;

/** The keywords that the circuit itself translates, or that have no effect on the hosts. */
const playKeywords =
  /^(name|hosts|vars|vars_files|vars_prompt|roles|tasks|pre_tasks|post_tasks|handlers|serial|max_fail_percentage|strategy|any_errors_fatal|ignore_unreachable|gather_\w+|collections|diff|debugger|force_handlers|user)$/;

/** @param inputs the variables of the root module */
export function translatePlay(run: Run, play: Play, inputs: Map<string, Input>, isProcedure: boolean): void {
  const { keywords, node } = play;
  const pattern = listItems(keywords.get("hosts")).map(getScalar).join(",");
  const title = getScalar(keywords.get("name"));
  const wanted = toIdentifier(
    String(
      title ??
        (/^[\w.-]+$/.test(pattern) && pattern !== "all"
          ? pattern
          : basename(play.path).replace(/\.\w+$/, "")),
    ),
    "play",
  );
  const unit = new Unit(
    isProcedure ? "procedure" : "circuit",
    claimName(new Set(run.plays.map(({ name }) => name)), wanted),
    "",
    inputs,
  );
  const previous = run.plays.findLast(({ type }) => type === "circuit");
  run.plays.push(unit);
  unit.comments.push(...getComments(node.source, node.previousLine + 1, node.line - 1));
  const state: PlayState = {
    play,
    pattern,
    isProcedure,
    hostNames: listMatchingHosts(pattern, run.inventory),
    handlers: [],
    roles: [],
    vars: [],
    completed: new Map(),
    includes: new Map(),
    called: new Map(),
    roleFrames: new Map(),
  };
  const inherited = new Map(
    [...keywords].filter(
      ([name]) => inheritedKeywords.test(name) && !(name === "connection" && pattern === "localhost"),
    ),
  );
  const base: Frame = {
    // The controller may have another operating system than the hosts.
    run: isLocalhost(pattern) ? { ...run, systems: [] } : run,
    play: state,
    body: createBody(unit, undefined, [inherited]),
    roles: [],
    directory: dirname(play.path),
    parameters: [],
    vars: [],
    conditions: [],
    keywords: [inherited],
    section: "step",
    differences: [],
    depth: 0,
  };
  const frame = play.imports.reduce(enterFrame, base);
  inheritAssignments(frame);
  run.playFrames.push(frame);
  /** Runs a part of the translation that belongs to no task. */
  const translate = (at: YamlNode | undefined, part: () => void): void => {
    const error = attempt(() =>
      at && run.decisions.invalid.has(at) ? abandon(run.decisions.invalid.get(at)!) : part(),
    );
    if (error instanceof MigrationError)
      addManualTask(frame, at ?? { ...node, endLine: node.line }, error.message);
  };
  if (isProcedure && title) unit.options.set("description", literal(String(title)));
  unit.options.set("hosts", object({}));
  translate(keywords.get("vars"), () => loadPlayVariables(frame));
  for (const file of listItems(keywords.get("vars_files")))
    translate(file, () =>
      state.vars.unshift(loadSelectedVariables(frame, file, selectFile(frame, "vars", file), literal(true))),
    );
  translate(keywords.get("hosts"), () =>
    unit.options.set(
      "hosts",
      buildHosts(pattern, run.inventory, (text) => convertPlayValue(frame, text)),
    ),
  );
  if (previous && !isProcedure) unit.options.set("depends_on", reference(`[circuit.${previous.name}]`));
  translate(undefined, () =>
    applyPlayKeywords({ ...frame, keywords: [keywords, readConfiguredKeywords(frame)] }),
  );
  for (const name of connectionVariables.filter((one) => state.vars.some((layer) => layer.has(one))))
    translate(undefined, () =>
      abandon(`The play sets ${name}. Set the connection in its hosts or its ssh block.`),
    );
  for (const [name, value] of keywords)
    if (!inheritedKeywords.test(name) && !playKeywords.test(name) && !loginKeywords.has(name))
      translate(value, () => abandon(`The play keyword ${name} has no equivalent.`));
  const roles = listItems(keywords.get("roles"));
  for (const entry of roles) attempt(() => announceRole(frame, entry));
  // Ansible parses the sections in this order.
  for (const section of ["pre_tasks", "post_tasks", "tasks"])
    announceImports(frame, listItems(keywords.get(section)));
  state.handlers.push(
    ...listHandlers(run.project.files, listItems(keywords.get("handlers")), undefined, frame.directory),
  );
  translateTasks(frame, listItems(keywords.get("pre_tasks")));
  flushHandlers(frame, translateTasks);
  for (const entry of roles) {
    unit.pendingComments.push(...getComments(entry.source, entry.previousLine + 1, entry.endLine));
    callRoleEntry(frame, entry, translateTasks);
  }
  for (const section of ["tasks", "post_tasks"]) {
    translateTasks(frame, listItems(keywords.get(section)));
    flushHandlers(frame, translateTasks);
  }
  const roleNames = roles.map((entry) => parseRoleEntry(entry).name);
  for (const { node: handler, role } of state.handlers)
    if (roleNames.filter((name) => name === role?.name).length > 1)
      run.outcomes.differ(
        handler,
        "handler-selection",
        "The play lists its role twice, and Ansible uses only the last entry.",
      );
  markUnusedHandlers(frame);
  addPasswords(frame);
  assertAssumptions(frame);
  if (isProcedure)
    run.outcomes.notes.add(
      `The play at ${locate(node)} became a procedure. Run it with: conn3x procedure ${unit.name}`,
    );
}

/** Replaces the passwords that the play or its tasks set with input variables, because a login cannot compute them. */
function addPasswords(frame: Frame): void {
  const { blocks } = frame.body.unit;
  for (const [variable, setting] of passwordVariables) {
    if (!overridesInventory(frame, variable)) continue;
    const name = `login_${setting}`;
    const description = `The value that the playbook gives ${variable}.`;
    Object.assign(getInput(frame, name), { type: "string", description, isSensitive: true });
    const at = blocks.findIndex(({ type }) => type === "ssh");
    const settings = new Map(blocks[at]?.settings).set(setting, reference(`var.${name}`));
    blocks.splice(Math.max(at, 0), at < 0 ? 0 : 1, { type: "ssh", settings });
    frame.run.outcomes.notes.add(
      `The playbook sets ${variable}. If the hosts need that password, set the input variable ${name}, or set ${variable} in the inventory.`,
    );
  }
}

/** Makes the variables and handlers of a role and its dependencies available before the role runs, as Ansible does. */
function announceRole(frame: Frame, entry: YamlNode): void {
  const { run, play } = frame;
  const roles = withDependencies(
    frame,
    run.project.findRole(parseRoleEntry(entry).name, play.play, undefined),
  );
  play.roles.unshift(...roles);
  for (const role of roles.toReversed()) addRoleHandlers(frame, role);
}

function loadPlayVariables(frame: Frame): void {
  const { play, vars } = frame.play;
  vars.unshift(...listItems(play.keywords.get("vars")).map(getEntries).toReversed());
  for (const prompt of listItems(play.keywords.get("vars_prompt")).map(getEntries)) {
    if (prompt.has("encrypt")) abandon("vars_prompt hashes the value. Pass the hash in a variable instead.");
    const [name, fallback] = [String(getScalar(prompt.get("name"))), getScalar(prompt.get("default"))];
    const isSensitive = getScalar(prompt.get("private")) !== false;
    const input: Input = {
      name: toInputName(name),
      type: "string",
      description: String(getScalar(prompt.get("prompt")) ?? ""),
      isRequired: fallback === undefined,
      default: literal(String(fallback)),
      isSensitive,
    };
    frame.body.unit.inputs.set(name, input);
    if (isSensitive) frame.run.decisions.secret.add(name);
    vars.unshift(new Map([[name, () => bind(reference(`var.${input.name}`, "string"))]]));
  }
}

/** Translates a value that must be the same for all hosts. */
function convertPlayValue(frame: Frame, text: string): Expr {
  const { value, defined } = convertString(
    createScope({ ...frame, play: { ...frame.play, hostNames: [] } }, false),
    text,
    true,
  );
  for (const [name, input] of frame.body.unit.inputs)
    if (defined.source === `(var.${input.name}) != (null)`) getInput(frame, name).isRequired = true;
  const known = evaluateConstant(frame, value);
  if (typeof known === "string" || typeof known === "number") return literal(known);
  return /\b(local|host)\./.test(value.source)
    ? abandon("The value is computed from variables of the play. Use an input variable.")
    : value;
}

/** Returns the keywords that `ansible.cfg` sets for all plays. */
function readConfiguredKeywords({ run, play: { play } }: Frame): ReadonlyMap<string, YamlNode> {
  const configured = [...run.project.settings].filter(([name]) =>
    /^(remote_user|become|become_user|become_method|any_errors_fatal)$/.test(name),
  );
  const user = play.keywords.get("user");
  return new Map([
    ...configured.map(([name, value]) => [name, scalarAt(play.node, value)] as const),
    ...(user ? [["remote_user", user] as const] : []),
  ]);
}

function applyPlayKeywords(frame: Frame): void {
  const { options, blocks } = frame.body.unit;
  const { keywords } = frame.play.play;
  const strategy = String(literalValue(convertKeyword(frame, "strategy") ?? literal("linear")));
  if (/free|host_pinned/.test(strategy)) options.set("order", literal("host"));
  if (literalValue(convertFlag(frame, "any_errors_fatal")) === true)
    options.set("on_failure", literal("stop"));
  if (literalValue(convertFlag(frame, "ignore_unreachable")) === true)
    options.set("on_unreachable", literal("skip"));
  blocks.push(...buildLogin(frame));
  const convert = (node: YamlNode): Expr =>
    typeof getScalar(node) === "string"
      ? convertPlayValue(frame, String(getScalar(node)))
      : literal(getScalar(node) ?? 0);
  const [serial, failures] = [keywords.get("serial"), keywords.get("max_fail_percentage")];
  const batch =
    serial?.kind === "list"
      ? reference(`[${serial.items.map((item) => convert(item).source).join(", ")}]`)
      : serial && convert(serial);
  const settings = new Map<string, Expr>();
  if (batch && literalValue(batch) !== 0) settings.set("batch", batch);
  if (failures) settings.set("max_failures", template(convert(failures), "%"));
  if (failures && !settings.has("batch")) settings.set("batch", literal("100%"));
  if (settings.size > 0) blocks.push({ type: "rollout", settings });
  if (settings.size > 0)
    frame.run.outcomes.notes.add(
      `The rollout of ${frame.body.unit.name} takes the hosts in the order of their names. It stops when more than max_failures hosts (default 0) have failed in all batches together. A run_once step runs once, not once for each batch.`,
    );
}
