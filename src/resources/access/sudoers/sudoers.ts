/**
 * @module `conn3x_sudoers`: a file in `/etc/sudoers.d`.
 *
 * Faults of its peers that it avoids: a name with a dot is written, and skipped by sudo; a syntax error takes sudo away from
 * everybody; `NOPASSWD` is the default; a comma in an argument starts another command; the rule that the run depends on is removed,
 * or overridden by a later file, without a warning.
 *
 * Reported in ansible-collections/community.general#4745, chef-boneyard/sudo#71.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { script } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { lockoutWarning } from "../../framework/accounts/connection.ts";
import { allGroupsOf, askDatabase, type Database, parseDatabase } from "../../framework/accounts/database.ts";
import { asAbsent, isLeftToOthers, wantsAbsent } from "../../framework/accounts/settings.ts";
import type { PlanContext, StepKind } from "../../framework/kind.ts";
import { importName, nameId } from "../../framework/name-id.ts";
import { asOptional } from "../../framework/needs/need.ts";
import { lastingObstacle, obstacle, warningAt } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { setting } from "../../framework/paths/settings.ts";
import type { PathSubject } from "../../framework/paths/subject.ts";
import { areKnown } from "../../framework/plain-settings.ts";
import { missingProgram } from "../../framework/programs.ts";
import { type FollowUpQuery, type Found, isOfPlan } from "../../framework/reading.ts";
import { askSections, parseSections } from "../../framework/sections.ts";
import { renderedFile } from "../../framework/text/rendered.ts";
import { type TextFile, textOf, withheldText } from "../../framework/text/text-file.ts";
import { findGrant } from "./grant.ts";
import { accountsOfRule, renderedFrom, renderSudoers, ruleSettings } from "./rules.ts";
import { sudoersSchema } from "./schema.ts";

export interface SudoersFacts extends TextFile {
  /** Read only for a plan of a change. */
  readonly host?: {
    readonly database: Database;
    readonly hasSudo: boolean;
    /** False if `/etc/sudoers` is known not to read the directory. */
    readonly isIncluded: boolean;
    /** What visudo has against the wanted text. */
    readonly objections: readonly string[];
  };
}

const pathOf = ({ name }: PlainObject): string => `/etc/sudoers.d/${name}`;

const file = renderedFile({
  from: renderedFrom,
  render: renderSudoers,
  target: (object) => ({
    path: pathOf(object),
    follow: true,
    mode: "0440",
    owner: "0",
    group: "0",
    validate: "visudo -cf %s",
    // A rename deletes the old file first, and that file may have held the only rule of the run's user.
    isValidationBuiltIn: true,
  }),
});

const closer: FollowUpQuery<SudoersFacts> = {
  ask(_, object, look) {
    if (!isOfPlan(look)) return undefined;
    const question = script`c3x_show_as main /etc/sudoers
c3x_programs visudo
if c3x_has visudo; then
  verdict=$(printf %s ${setting(object, "rendered") ?? ""} | visudo -cf - 2>&1) || c3x_section objection "$verdict"
fi`;
    return { ask: "script", hidesAnswer: true, script: askSections(askDatabase([], []), question) };
  },
  parse({ stdout }, facts) {
    const sections = parseSections(stdout);
    const main = sections.lines("main");
    const host = {
      database: parseDatabase(sections),
      hasSudo: sections.hasProgram("visudo"),
      isIncluded: main.length === 0 || main.some((line) => /^\s*[#@]includedir\s.*sudoers\.d/.test(line)),
      // Without the lines that it quotes, which may be sensitive.
      objections: sections.lines("objection").flatMap((line) => /stdin:(\d+:.*)$/.exec(line)?.[1] ?? []),
    };
    return { ...facts, host };
  },
};

export const sudoersKind: StepKind<SudoersFacts, PathSubject> = {
  ...file,
  role: "step",
  name: "sudoers",
  type: "conn3x_sudoers",
  example: `step "reload_web" {
  sudoers {
    name     = "reload-web"
    users    = ["%webadmins"]
    commands = ["/usr/bin/systemctl reload nginx"]
    nopasswd = true
  }
}`,
  schema: sudoersSchema,
  id: nameId,
  imported: importName,
  check: checkSudoers,
  closer,
  isOurs: ({ content }, object) => content !== undefined || wantsAbsent(object),
  observe: observeSudoers,
  planCheck: checkSudoersPlan,
  // sudo takes any name without a word, and one rule may serve hosts with different users.
  needs: (object) => (wantsAbsent(object) ? [] : accountsOfRule(object).map(asOptional)),
  gone: asAbsent,
  operate(want, found, prior) {
    if (isLeftToOthers(want, "rendered")) return [];
    return renewing(wantsAbsent(want) ? file.remove(want, found) : file.operate(want, found, prior));
  },
  asFound: ["state"],
  remove: (prior, found) => (wantsAbsent(prior) ? [] : renewing(file.remove(prior, found))),
};

const renewing = (operations: readonly Operation[]): readonly Operation[] =>
  operations.length === 0 ? [] : [...operations, { do: "renew_logins" }];

/** sudo skips a file that another user than root can write, so that shows as drift although the text is right. */
function observeSudoers(facts: SudoersFacts, object: PlainObject): PlainObject {
  if (facts.file === undefined || isLeftToOthers(object, "rendered")) return object;
  if (wantsAbsent(object)) return { ...object, state: "present" };
  const isUnsafe = facts.file.uid !== 0 || (facts.file.mode & 0o022) !== 0;
  const text = `${isUnsafe ? "# (others than root can write this file)\n" : ""}${textOf(facts)}`;
  return { ...object, rendered: withheldText(facts, object.rendered) ?? text };
}

function checkSudoers(object: PlainObject): readonly Diagnostic[] {
  if (wantsAbsent(object) || !areKnown(object, ["state", ...renderedFrom])) return [];
  const set = ruleSettings.filter((name) => object[name] !== null);
  if (object.content !== null)
    return set
      .slice(0, 1)
      .map((attribute) =>
        obstacle(
          attribute,
          "conflicting-settings",
          "Settings exclude each other",
          `Only one of content and ${attribute} may be set.`,
        ),
      );
  if (object.commands === null ? object.defaults !== null : object.users !== null) return [];
  const attribute = object.commands === null ? "commands" : "users";
  return [
    obstacle(
      attribute,
      "missing-argument",
      `Missing ${attribute}`,
      "Set users and commands, or defaults, or content.",
    ),
  ];
}

function checkSudoersPlan(
  object: PlainObject,
  found: Found<SudoersFacts>,
  around?: PlanContext,
): readonly Diagnostic[] {
  if (found.state !== "present" || found.facts.host === undefined) return [];
  const { database, hasSudo, isIncluded, objections } = found.facts.host;
  const ownRule = ownRuleWarning(object, textOf(found.facts), database, around);
  if (wantsAbsent(object)) return ownRule;

  return [
    ...(hasSudo ? [] : [missingProgram("name", "visudo", "the package sudo")]),
    ...(isIncluded
      ? []
      : [
          warningAt(
            "name",
            "sudoers-rule-ineffective",
            "The rule has no effect",
            'The host\'s /etc/sudoers lacks the line "@includedir /etc/sudoers.d".',
          ),
        ]),
    ...objections.map((objection) =>
      lastingObstacle(
        "name",
        "sudoers-rule-rejected",
        "visudo refuses the rule",
        `${pathOf(object)}:${objection}`,
      ),
    ),
    ...ownRule,
  ];
}

function ownRuleWarning(
  object: PlainObject,
  old: string,
  database: Database,
  around?: PlanContext,
): readonly Diagnostic[] {
  const login = around?.login;
  const text = wantsAbsent(object) ? "" : setting(object, "rendered");
  if (login?.sudo === undefined || text === undefined) return [];
  const names = [login.user, ...allGroupsOf(database, login.user).map((group) => `%${group}`)];
  const [before, after] = [findGrant(old, names, login.sudo.user), findGrant(text, names, login.sudo.user)];
  if (
    after === before ||
    after === "without password" ||
    (after === "none" && before === "denied") ||
    (after === "with password" && login.sudo.hasPassword)
  )
    return [];
  const loss = {
    none: "no longer allows that. Unless another rule does",
    denied: "forbids the shell that it needs, or sets noexec. Unless a later rule overrides it",
    "with password": "will ask for a password, which the run does not have. Unless a later rule overrides it",
  }[after];
  return [
    lockoutWarning(
      "name",
      `This run uses sudo as ${login.user}, and ${pathOf(object)} ${loss}, later steps and runs fail.`,
    ),
  ];
}
