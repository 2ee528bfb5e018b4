/**
 * @module Reads debconf questions directly from the database files (the 822 format of debconf.conf(5)), because the
 * debconf tools start Perl and lock the database. Passwords never leave the host.
 */

import {
  buildSectionsScript,
  definiteValue,
  type FactQuery,
  type FollowUpHooks,
  isPlanRead,
  type Planned,
  parseSections,
  script,
} from "../../framework/index.ts";
import type { DebconfSettings } from "./schema.ts";

export interface DebconfFacts {
  readonly hasDebconf: boolean;
  /** The current state of the question, or undefined if it is not in the debconf database. */
  readonly question:
    | {
        readonly value: string;
        readonly isAnswered: boolean;
        readonly isSeen: boolean;
        readonly isPassword: boolean;
      }
    | undefined;
  /**
   * The package's debconf templates, keyed by question name. They are only fetched during a plan. The map is empty if
   * the package is not installed.
   */
  readonly templates?: ReadonlyMap<string, DebconfRecord>;
}

type DebconfRecord = Readonly<Record<string, string | undefined>>;

function parseParagraphs(text: string, key: string): ReadonlyMap<string, DebconfRecord> {
  const paragraphs = text
    .split(/\n\n+/)
    .map(
      (part): DebconfRecord =>
        Object.fromEntries([...part.matchAll(/^([\w-]+): ?(.*)$/gm)].map(([, name, value]) => [name, value])),
    );
  return new Map(paragraphs.flatMap((one) => (one[key] === undefined ? [] : [[one[key], one]])));
}

const selectQuestions = String.raw`BEGIN { count = split(ENVIRON["names"], names, " "); for (i = 1; i <= count; i++) wanted[names[i]] = 1 }
/^Name: / { on = $2 in wanted; secret = FILENAME ~ /passwords/; if (on) print "\n" $0 (secret ? "\nPassword: yes" : "") }
on && /^Flags:/
on && /^Value:/ { print secret ? "Value: " : $0 }`;

export const debconfFacts: FactQuery<DebconfFacts, string, Planned<DebconfSettings>> = {
  subject: ({ question }) => question,
  hidesResponse: true,
  buildScript: (names) =>
    buildSectionsScript(
      script`if c3x_has debconf-communicate; then
  set -- /dev/null
  for f in /var/cache/debconf/config.dat /var/cache/debconf/passwords.dat; do [ ! -r "$f" ] || set -- "$@" "$f"; done
  questions=$(names=${names.join(" ")} awk ${selectQuestions} "$@") || exit
  c3x_section questions "$questions"
fi`,
    ),
  parse(stdout, names) {
    const text = parseSections(stdout).get("questions");
    const questions = parseParagraphs(text ?? "", "Name");
    return names.map((name) => {
      const one = questions.get(name);
      const question = one && {
        value: one.Value ?? "",
        isAnswered: one.Value !== undefined,
        isSeen: /\bseen\b/.test(one.Flags ?? ""),
        isPassword: one.Password !== undefined,
      };
      return { state: "present", facts: { hasDebconf: text !== undefined, question } };
    });
  },
};

/** Returns the name of the package that owns the question. */
export const getOwningPackage = (settings: Planned<DebconfSettings>): string =>
  definiteValue(settings.package) ?? settings.question.split("/", 1)[0]!;

/** Reads the package's templates during a plan, so that misspelt questions and choices can be reported. */
export const packageTemplates: FollowUpHooks<DebconfSettings, DebconfFacts> = {
  buildProbe: ({ settings, facts, purpose }) =>
    facts.hasDebconf && isPlanRead(purpose)
      ? {
          type: "script",
          script: script`dpkg-query --control-show ${getOwningPackage(settings)} templates 2>/dev/null | grep -E '^((Template|Type|Choices|Choices-C):|$)'`,
        }
      : undefined,
  parse: ({ response: { stdout }, facts }) => ({
    ...facts,
    templates: parseParagraphs(stdout.toString("utf8"), "Template"),
  }),
};
