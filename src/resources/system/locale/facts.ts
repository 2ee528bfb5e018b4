/** @module Reads the available locales, the supported locales and the default locale of a host. */
import {
  defineSystemQuery,
  getFileText,
  readShellVariable,
  script,
  splitNonEmptyLines,
  type TextFile,
} from "../../framework/index.ts";
import { charmapName, definitionName, isBuiltIn, isEntryForLocale, normalizeLocale } from "./names.ts";

export const listPath = "/etc/locale.gen";

export interface LocaleFacts {
  /** Whether the locale is currently available to programs. */
  readonly available: boolean;
  /** The file `/etc/locale.gen`, from which Debian and Arch regenerate all locales when the C library is upgraded. */
  readonly list: TextFile;
  /** Whether the locale is missing from `/etc/locale.gen`, so that an upgrade of the C library would remove it. */
  readonly unlisted: boolean;
  readonly hasDefinition: boolean;
  /** Whether the character map in the locale's name is installed. */
  readonly hasCharmap: boolean;
  /** The lines of `/usr/share/i18n/SUPPORTED`, such as `de_DE.UTF-8 UTF-8` (locale name and character map). */
  readonly supported: readonly string[];
  readonly settings: { readonly path: string; readonly file: TextFile };
  readonly isDefault: boolean;
}

const [debianSettings, systemdSettings] = ["/etc/default/locale", "/etc/locale.conf"];

/** The files that can hold the default locale. */
export const settingsPaths = [debianSettings, systemdSettings];
const supportedPath = "/usr/share/i18n/SUPPORTED";

export const localeFacts = defineSystemQuery<LocaleFacts, string, { readonly name: string }>({
  subject: ({ name }) => name,
  files: () => [listPath, debianSettings, systemdSettings],
  buildScript: (names) => script`c3x_section available; locale -a 2>/dev/null
c3x_show ${supportedPath}
if [ -e /etc/debian_version ]; then c3x_section debian; fi
for name in ${names.map(definitionName)}; do
  if [ -f "/usr/share/i18n/locales/$name" ]; then c3x_section "definition $name"; fi
done
for name in ${names.flatMap((name) => charmapName(name) ?? [])}; do
  if [ -f "/usr/share/i18n/charmaps/$name.gz" ] || [ -f "/usr/share/i18n/charmaps/$name" ]; then c3x_section "charmap $name"; fi
done`,
  facts([list, debian, systemd], sections, name) {
    const isSameLocale = (other: string) => normalizeLocale(other) === normalizeLocale(name);
    const settings = sections.has("debian")
      ? { path: debianSettings, file: debian! }
      : { path: systemdSettings, file: systemd! };
    const isListed = splitNonEmptyLines(getFileText(list!)).some((line) => isEntryForLocale(line, name));
    return {
      available: isBuiltIn(name) || splitNonEmptyLines(sections.get("available")).some(isSameLocale),
      list: list!,
      unlisted: list!.content !== undefined && !isBuiltIn(name) && !isListed,
      hasDefinition: sections.has(`definition ${definitionName(name)}`),
      hasCharmap: sections.has(`charmap ${charmapName(name)}`),
      supported: splitNonEmptyLines(sections.get(supportedPath)),
      settings,
      isDefault: isSameLocale(readShellVariable(settings.file, "LANG") ?? ""),
    };
  },
});
