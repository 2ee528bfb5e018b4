/**
 * @module Defines `conn3x_locale`, which generates a locale and can make it the host's default.
 *
 * It avoids these bugs of similar tools:
 * - `en_US.UTF-8` and `en_US.utf8` count as two locales, and the built-in `C.UTF-8` is rejected.
 * - `locale-gen` regenerates all locales and removes those that are not in its list.
 * - A locale that is missing from `/etc/locale.gen` disappears with the next upgrade of the C library.
 *
 * Reported in ansible-collections/community.general#5142, #8090.
 */

import type { Key } from "../../framework/index.ts";
import {
  type ApplyRequest,
  bool,
  type Claim,
  claimEdit,
  claimIfMissing,
  claimSettings,
  type DeleteRequest,
  defineStep,
  didYouMean,
  errorAt,
  getFileText,
  isCreated,
  markPersistentIfMisspelled,
  matching,
  nameImport,
  type Operation,
  onRemove,
  type Planned,
  type Problems,
  reachConfiguration,
  readShellVariable,
  reportReadFailure,
  type Script,
  script,
  slowScript,
  splitNonEmptyLines,
  splitWords,
  string,
  systemFile,
  withEntry,
  withShellVariable,
  writeText,
} from "../../framework/index.ts";
import { type LocaleFacts, listPath, localeFacts, settingsPaths } from "./facts.ts";
import {
  charmapName,
  definitionName,
  isBuiltIn,
  isEntryForLocale,
  normalizeLocale,
  withCodeset,
} from "./names.ts";

type LocaleSettings = typeof localeSettings;

const localeSettings = {
  name: string({
    required: true,
    identity: true,
    description: "The name of the locale, such as `de_DE.UTF-8`.",
    check: matching(/^[A-Za-z]\w*(?:\.[\w-]+)?(?:@\w+)?$/, 'the name of a locale such as "en_US.UTF-8"'),
    equivalent: (a, b) => normalizeLocale(a) === normalizeLocale(b),
  }),
  default: bool({
    optional: true,
    observed: true,
    keepsOnHost: "value",
    description:
      "Whether this locale is the system default (`LANG`). A change takes effect at the next login. If unset, the default locale is not changed.",
  }),
  on_remove: onRemove,
};

export const localeKind = defineStep({
  name: "locale",
  description:
    "Makes a locale available on the host. Conn3x generates the locale if it is missing, and adds it to `/etc/locale.gen` if that file exists.",
  example: `step "english" {
  locale {
    name    = "en_US.UTF-8"
    default = true
  }
}`,
  settings: localeSettings,
  occupies: {
    id: { from: ["name"], format: ({ settings }) => settings.name },
    lock: () => listPath,
    reach: reachConfiguration,
    claims: ({ settings, facts }) => [
      claimIfMissing(getCompiledKey(settings.name), facts?.available, "name"),
      ...claimLocale(settings),
      ...claimDefaultEntry(settings),
    ],
  },
  read: {
    query: localeFacts,
    exists: ({ facts }) => facts.available && !facts.unlisted,
    values: ({ settings, facts }) => (settings.default === null ? {} : { default: facts.isDefault }),
    onFailure: reportReadFailure("locale"),
  },
  preconditions: ({ known, facts }) => known && checkCanGenerate(known.name, facts),
  plan: {
    editedFiles: ({ facts: { list, settings } }) => ({ [listPath]: list, [settings.path]: settings.file }),
  },
  apply: generateLocale,
  delete: removeLocale,
  import: nameImport,
});

/** Returns the claims of a locale. A host has one default locale, and a name has several spellings. */
function claimLocale({ name, default: isDefault }: Planned<LocaleSettings>): readonly Claim[] {
  const key = [`locale:${normalizeLocale(name)}`];
  return [
    { key, role: "sets", identifies: true, setting: "name" },
    ...claimSettings(key, { default: isDefault ?? undefined }),
    ...(isDefault === true
      ? [
          {
            key: ["default locale:"],
            role: "sets" as const,
            value: normalizeLocale(name),
            setting: "default",
          },
        ]
      : []),
  ];
}

/** Returns the entry of a default locale in each file that can hold it. */
const claimDefaultEntry = ({ name, default: isDefault }: Planned<LocaleSettings>): readonly Claim[] =>
  (isDefault === true ? settingsPaths : []).map((path) =>
    claimEdit(path, "variable:LANG", {
      setting: "default",
      edit: (content) =>
        normalizeLocale(readShellVariable({ content }, "LANG") ?? "") === normalizeLocale(name)
          ? content
          : withShellVariable({ content }, "LANG", name),
    }),
  );

/**
 * Returns the locale name and character map to pass to localedef. Returns undefined if the locale is not in the host's
 * `SUPPORTED` file and its name does not end with an installed character map, such as `.UTF-8`.
 */
function findLocaleEntry(
  name: string,
  { supported, hasCharmap }: LocaleFacts,
): readonly string[] | undefined {
  const line = supported.find((one) => isEntryForLocale(one, name));
  if (line !== undefined) return splitWords(line);
  const charmap = charmapName(name);
  return charmap !== undefined && hasCharmap ? [name, charmap] : undefined;
}

function checkCanGenerate(name: string, facts: LocaleFacts): Problems {
  if ((facts.available && !facts.unlisted) || (facts.hasDefinition && findLocaleEntry(name, facts)))
    return undefined;
  const hint = didYouMean(
    name,
    facts.supported.flatMap((line) => splitWords(line).slice(0, 1)),
  );
  const advice =
    facts.supported.length === 0
      ? " Install the locales package (Debian) or the matching glibc-langpack package (Fedora) in an earlier step."
      : hint || " See /usr/share/i18n/SUPPORTED on the host for the supported locales.";
  return [
    markPersistentIfMisspelled(
      hint !== "",
      errorAt(
        "name",
        "unknown-locale",
        "Unknown locale",
        `The locale ${name} cannot be generated on the host.${advice}`,
      ),
    ),
  ];
}

function generateLocale({ desired, facts }: ApplyRequest<LocaleSettings, LocaleFacts>): readonly Operation[] {
  const { name } = desired;
  const [listed = name, charmap = ""] = findLocaleEntry(name, facts) ?? [];
  const operations: Operation[] = [];
  if (!facts.available) {
    // localedef(1) exits with status 1 if it wrote the locale but printed warnings.
    const generate = script`localedef -c -i ${definitionName(name)} -f ${charmap} ${listed} || [ $? = 1 ]`;
    const check = script`locale -m | grep -qxF ${charmap} || { echo ${`the character map ${charmap} is not installed`} >&2; exit 1; }`;
    operations.push(
      slowScript(`generate the locale ${name}`, script`${check}; ${generate}`, { work: "locales" }),
    );
  }
  if (facts.unlisted) operations.push(...writeList(name, `${listed} ${charmap}`, facts));
  if (desired.default === !facts.isDefault)
    operations.push(...writeDefault(desired.default ? name : undefined, facts));
  return operations;
}

/**
 * Returns the operations that write a locale's line to `/etc/locale.gen`, replacing the commented-out line that
 * distributions ship.
 */
const writeList = (name: string, line: string, { list }: LocaleFacts): readonly Operation[] =>
  writeText(
    list,
    withEntry(list, (one) => isEntryForLocale(one.replace(/^# ?(?=\S)/, ""), name), line),
    systemFile(listPath),
  );

const writeDefault = (
  name: string | undefined,
  { settings: { path, file } }: LocaleFacts,
): readonly Operation[] => writeText(file, withShellVariable(file, "LANG", name), systemFile(path));

const getCompiledKey = (name: string): Key => [`compiled locale:${normalizeLocale(name)}`];

function removeLocale({
  prior,
  facts,
  ownership,
}: DeleteRequest<LocaleSettings, LocaleFacts>): readonly Operation[] {
  const { name } = prior;
  const [listed = name, charmap = ""] = findLocaleEntry(name, facts) ?? [];
  const deletes = isCreated(ownership, getCompiledKey(name)) || prior.on_remove === "delete";
  const operations = facts.isDefault && deletes ? [...writeDefault(undefined, facts)] : [];
  if (isBuiltIn(name)) return operations;
  if (facts.list.content !== undefined && !facts.unlisted)
    operations.push(...writeList(name, `# ${listed} ${charmap}`, facts));
  const names = [...new Set([name, listed, ...listAliases(listed, charmap, facts)].map(normalizeLocale))];
  if (facts.available && deletes)
    operations.push(slowScript(`delete the locale ${name}`, deleteFromArchive(names), { work: "locales" }));
  return operations;
}

/**
 * Returns the second name that localedef gives to a locale without a character set, such as `en_US.iso88591` for
 * `en_US`. It is omitted if another line of `/etc/locale.gen` generates it.
 */
function listAliases(listed: string, charmap: string, { list }: LocaleFacts): readonly string[] {
  if (charmap === "" || charmapName(listed) !== undefined) return [];
  const alias = withCodeset(listed, charmap);
  const hasOwnLine = splitNonEmptyLines(getFileText(list)).some(
    (line) => isEntryForLocale(line, alias) && !isEntryForLocale(line, listed),
  );
  return hasOwnLine ? [] : [alias];
}

/** Returns a script that deletes locales. localedef never shrinks the archive, so an empty archive is removed. */
const deleteFromArchive = (
  names: readonly string[],
): Script => script`localedef --delete-from-archive ${names} || exit
if rest=$(localedef --list-archive) && [ -z "$rest" ]; then rm -f /usr/lib/locale/locale-archive; fi`;
