/** @module Turns the use of a role that `-keep-roles` names into an `ansible` step. */
import { isConnectionVariable } from "../../host/inventory/ansible-context/variable-names.ts";
import { type Expr, literal, object } from "../expression/expr.ts";
import { dependsOnChange } from "../expression/placeholders.ts";
import { type Frame, findKeyword, getOwner, getProjectText } from "../frame.ts";
import { abandon } from "../migration-error.ts";
import { toIdentifier } from "../output/unit.ts";
import { qualifyRole, type Role } from "../project/role.ts";
import type { YamlNode } from "../project/yaml-node.ts";
import { addMember, createMember } from "../steps/add-member.ts";
import { copyKeywords } from "../steps/copy-keywords.ts";
import { isUndefined, valueOrNull } from "../variables/binding.ts";
import { withDependencies } from "../variables/role-layers.ts";
import { isSecret } from "../variables/secret-values.ts";
import { createScope, listUpperLayers } from "../variables/variable-scope.ts";
import { buildTags, listTags } from "./tags.ts";

/** Checks whether the user has named a role, which a playbook may also give by its path. */
export const isKeptRole = ({ run }: Frame, name: string): boolean =>
  [name, name.split("/").at(-1)!].some((one) => run.keptRoles.names.includes(one));

/**
 * Adds the step.
 *
 * @param role undefined if the project does not contain the role, so that Ansible has to find it by its name
 */
export function addKeptRole(
  outer: Frame,
  role: Role | undefined,
  { node, name, entry }: { readonly node: YamlNode; readonly name: string; readonly entry: string },
): void {
  const { run, body } = outer;
  if (body.role) run.decisions.inlined.set(body.role, `It includes the role ${name}, which is kept.`);
  if (entry !== "main" || outer.loop || outer.notifiers || findKeyword(outer, "notify"))
    abandon("An ansible step cannot have tasks_from, a loop or notify. Keep a role that includes this one.");
  const roles = role ? withDependencies(outer, role) : [];
  for (const one of roles) run.keptRoles.found.add(one);
  const frame = { ...outer, roles: role ? [role, ...outer.roles] : outer.roles };
  const variables = [...collectVariables(frame, role && getProjectText(frame, roles), roles)];
  const isWriteOnly = ([, value]: readonly [string, Expr]) =>
    isSecret(frame, value) && value.type === "string";
  const [vars, secrets] = [variables.filter((one) => !isWriteOnly(one)), variables.filter(isWriteOnly)];
  const { inventory, toOutputPath } = run.keptRoles;
  const isEncrypted = run.inventory?.needsPassword === true;
  const settings = {
    role: literal(role ? (role.collection ? qualifyRole(role) : toOutputPath(role.directory)) : name),
    ...(inventory !== undefined && !isEncrypted && { inventory: literal(toOutputPath(inventory)) }),
    ...(vars.length > 0 && { vars: object(new Map(vars)) }),
    ...(secrets.length > 0 && { secret_vars: object(new Map(secrets)) }),
  };
  const member = createMember(outer, node, "ansible", settings, toIdentifier(role?.name ?? name, "role"));
  const tags = buildTags(listTags(outer.keywords));
  if (tags) member.options.set("tags", tags);
  addMember(outer, copyKeywords(outer, member), getOwner(outer));
  const advice =
    "The inventory is encrypted, so the role sees only its own host. To pass it on, set inventory and ANSIBLE_VAULT_PASSWORD_FILE.";
  run.outcomes.differ(node, "kept-role", isEncrypted ? advice : "");
  if (isEncrypted || vars.some(([, value]) => isSecret(frame, value)))
    run.outcomes.differ(node, "stored-secret", "It may be in vars or host_vars.");
}

/** Matches the text of a role that may use a variable without naming it. */
const usesAnyVariable = /\b(vars\s*\[|["'](ansible\.builtin\.)?var(name)?s["']|(include|import)_role\b)/;

/**
 * Returns the variables that the play defines for a role. Ansible reads the role's own variables.
 *
 * @param text the text of the role and its dependencies, if the project contains them
 */
function collectVariables(frame: Frame, text: string | undefined, roles: Frame["roles"]): Map<string, Expr> {
  const scope = createScope(frame, frame.conditions.length > 0);
  const layers = listUpperLayers(frame);
  const variables = new Map<string, Expr>();
  for (const name of new Set(layers.flatMap((layer) => [...layer.keys()]))) {
    const isOwn = roles.some(({ vars }) => vars === layers.find((layer) => layer.has(name)));
    if (isOwn || /\W/.test(name) || isConnectionVariable(name)) continue;
    const isResult = frame.body.facts.some((layer) => layer.has(name));
    const isUsed = text?.includes(name) || frame.run.inventory?.mentioned.has(name);
    if (!isUsed && (isResult || !(text === undefined || usesAnyVariable.test(text)))) continue;
    const binding = scope.lookup(name);
    if (dependsOnChange(binding.value)) abandon(`The role may use ${name}, which is the result of a task.`);
    if (!isUndefined(binding)) variables.set(name, valueOrNull(binding));
  }
  return variables;
}
