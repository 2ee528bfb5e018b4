/**
 * @module Lists the checks and conditions in all modules, so that a targeted plan can report the skipped checks as
 * unknown.
 */
import { inModule } from "../../../values/address.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { CheckableObject, CheckResult } from "../../state/check-results.ts";

/** Returns every check block, variable, output and resource that has conditions, once per module instance. */
export function listCheckables({ modules, resources }: LoadedConfiguration): readonly CheckableObject[] {
  const named = modules.flatMap(({ address, configuration: { checks, variables, outputs } }) => {
    const at = (kind: CheckResult["kind"], text: string): CheckableObject => ({
      kind,
      address: inModule(address, text),
    });
    return [
      ...checks.map(({ name }) => at("check", `check.${name}`)),
      ...[...variables.values()].flatMap(({ name, validations }) =>
        validations.length === 0 ? [] : [at("var", `var.${name}`)],
      ),
      ...[...outputs.values()].flatMap(({ name, preconditions = [] }) =>
        preconditions.length === 0 ? [] : [at("output_value", `output.${name}`)],
      ),
    ];
  });
  const resourceChecks = [...resources.values()].flatMap(
    ({ resource, lifecycle }): readonly CheckableObject[] =>
      resource.mode === "data" || lifecycle.preconditions.length + lifecycle.postconditions.length === 0
        ? []
        : [{ kind: "resource", address: resource.address }],
  );
  return [...named, ...resourceChecks];
}

/**
 * Returns the check results for a destroy plan. As in OpenTofu, conditions are not evaluated, and the preconditions of
 * root module outputs are recorded as unknown.
 */
export const destroyCheckResults = ({ modules }: LoadedConfiguration): readonly CheckResult[] =>
  modules
    .filter(({ caller }) => caller === undefined)
    .flatMap(({ configuration }) =>
      [...configuration.outputs.values()].flatMap(({ name, preconditions = [] }): readonly CheckResult[] =>
        preconditions.length === 0
          ? []
          : [{ kind: "output_value", address: `output.${name}`, status: "unknown", messages: [] }],
      ),
    );
