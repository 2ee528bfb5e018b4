/** @module Checks the declared paths of all instances on a host with one script. */

import { takeCauseLines } from "../../diagnostics/failure-cause.ts";
import { lines, raw, script, tidy } from "../../host/shell/script.ts";
import { registerLibrary } from "../../host/shell/shared-script-fragments.ts";
import { chooseUserFunction } from "../../host/shell/users/switch-user.ts";
import { pathRuleFunctions } from "../../host/shell/walk/path-rule.ts";
import { type FactQuery, ResponseError } from "../../resources/framework/fact-query.ts";
import { buildSurveyScript } from "../../resources/framework/paths/path-safety-scan.ts";
import { normalizeSlashes } from "../../resources/framework/paths/settings.ts";
import { isGuarded } from "./list-declared-paths.ts";
import queryLibrary from "./path-rule-query.sh";

/** The result of checking one path. */
export interface PathVerdict {
  /** The reason why the path must not be used. It starts with a path, and has no final full stop. */
  readonly refusal?: string;
  /** The physical path of a refused object that exists. */
  readonly realPath?: string;
  /** For a missing path that every user can create, its nearest existing ancestor with a trailing slash. */
  readonly vacantIn?: string;
  /** Whether a guarded path could not be reached, for example because a parent is a file. */
  readonly isBlocked?: true;
}

const queryFunctions = registerLibrary(lines([chooseUserFunction, raw(queryLibrary)]));

/** The query for a `DeclaredPath`. A path below private directories only takes part in the bulk survey. */
export const pathRuleQuery: FactQuery<
  PathVerdict,
  readonly [check: string, user: string, path: string, worksOn: string, userSetting: string]
> = {
  subject: ({ check, user, path, worksOn = "", userSetting = "" }) => [
    String(check),
    String(user),
    normalizeSlashes(String(path)),
    normalizeSlashes(String(worksOn)),
    String(userSetting),
  ],
  buildScript: (subjects) =>
    tidy(
      lines([
        pathRuleFunctions,
        queryFunctions,
        buildSurveyScript(subjects.map(([, , path]) => path)),
        ...subjects.map((subject) => script`c3x_print_verdict ${subject}`),
      ]),
    ),
  parse(stdout, subjects) {
    const fields = stdout.toString("utf8").split("\0");
    if (fields.length !== 3 * subjects.length + 1)
      throw new ResponseError("could not be checked: the host's response is incomplete");
    return subjects.map(([check], i) => ({
      state: "present",
      facts: parseVerdict(check, fields.slice(3 * i, 3 * i + 3)),
    }));
  },
};

function parseVerdict(check: string, [outcome, path = "", output = ""]: readonly string[]): PathVerdict {
  if (outcome !== "refused") return outcome === "vacant" ? { vacantIn: path } : {};
  const { text, cause } = takeCauseLines(output);
  // A guarded operation meets any other obstacle itself, and its kind has the better advice.
  if (cause !== "unsafe-path" && isGuarded({ check })) return { isBlocked: true };
  const refusal = text.trim();
  return path === "" ? { refusal } : { refusal, realPath: path };
}
