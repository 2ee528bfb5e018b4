/** @module Gives a manual step the keywords of its task. */
import { call, type Expr, literal, literalValue } from "../expression/expr.ts";
import { and } from "../expression/logic.ts";
import { asBool } from "../expression/parameter-types.ts";
import { dependsOnChange, dependsOnItem } from "../expression/placeholders.ts";
import { enterFrame, type Frame } from "../frame.ts";
import { abandon, attempt, MigrationError } from "../migration-error.ts";
import type { Member } from "../output/unit.ts";
import { locate, scalarAt, type YamlNode } from "../project/yaml-node.ts";
import { computeRunCondition, convertFlag } from "../tasks/conditions.ts";
import { buildDelegation, buildEnvironment, buildLogin } from "./step-keywords.ts";

/** Returns the frame of a manual task or role entry, which may be malformed. */
export function enterManualTask(frame: Frame, node: YamlNode): Frame {
  const keywords = new Map(node.kind === "map" ? node.entries : []);
  if (keywords.has("local_action")) keywords.set("delegate_to", scalarAt(node, "localhost"));
  if (keywords.get("vars")?.kind !== "map") keywords.delete("vars");
  return enterFrame(frame, keywords);
}

/**
 * Returns a member with the condition, the login, the environment, `run_on` and `run_once` of a frame.
 * A keyword without a translation becomes a placeholder in `when`, so that the step cannot run without it.
 */
export function copyKeywords(frame: Frame, member: Member): Member {
  const missing: Expr[] = [];
  function translate<T>(keyword: string, build: () => T, at = member.task): T | undefined {
    const result = attempt(build);
    if (!(result instanceof MigrationError)) return result;
    const next = keyword === "when" ? "Write it here." : "Add it to the step, and write true here.";
    const reason = `The keyword ${keyword} for ${locate(at)} has no translation. ${next}`;
    const name = `${member.name}_${keyword}`;
    missing.push(asBool(frame.body.unit.definePlaceholder(name, call("any", "manual", reason))));
    return undefined;
  }
  const check = <T extends Expr | undefined>(value: T): T =>
    value && (dependsOnItem(value) || dependsOnChange(value)) ? abandon("") : value;
  const usable: Frame["conditions"][number][] = [];
  let when = literal(true);
  for (const condition of [when, ...frame.conditions]) {
    const build = () => check(computeRunCondition({ ...frame, conditions: [...usable, condition] }));
    const guard = translate("when", build, "kind" in condition ? condition : member.task);
    if (guard) usable.push(condition);
    when = guard ?? when;
  }
  const { options, settings } = member;
  const runOn = translate("delegate_to", () => check(buildDelegation(frame)));
  if (runOn) options.set("run_on", runOn);
  const runsOnce = translate("run_once", () => literalValue(convertFlag(frame, "run_once")) ?? abandon(""));
  if (runsOnce && member.type !== "handler") options.set("run_once", literal(true));
  const environment = translate("environment", () => check(buildEnvironment(frame)));
  if (environment) settings.set("environment", environment);
  const blocks = translate("become", () => {
    const login = buildLogin(frame);
    for (const block of login) block.settings.forEach(check);
    return login;
  });
  return { ...member, when: and(when, ...missing), blocks: blocks ?? [] };
}
