import { moduleDifferences } from "../../migrate/modules/module-differences.ts";
import { moduleTranslators } from "../../migrate/modules/module-translators.ts";
import { code, page, table } from "./markdown.ts";

/** Returns the page that lists the translation of each Ansible module, and the named differences. */
export function ansibleModulesPage(): string {
  const translators = [...new Set(moduleTranslators.values())].toSorted((a, b) =>
    a.names[0]!.localeCompare(b.names[0]!, "en"),
  );
  return page(
    "# Ansible modules",
    "> `conn3x migrate` is a [preview](../compatibility.md#previews), and may change in any release.",
    "[`conn3x migrate ansible`](../guides/migrate-from-ansible.md) translates the following modules, with or without the name of their collection. A task is manual if it uses another module, or a parameter that affects the result and has no translation. Examples are `validate_certs: false`, `enablerepo` and `setype`.",
    table(
      ["Module", "Translation"],
      translators.map(({ names, becomes }) => [names.map(code).join(", "), becomes]),
    ),
    "## Named differences",
    "The report lists these differences for each task that they apply to.",
    table(
      ["Name", "Difference"],
      Object.entries(moduleDifferences).map(([name, text]) => [code(name), text]),
    ),
    "## Differences that apply to all tasks",
    [
      "- Regular expressions use RE2, in which `\\d`, `\\w` and `\\s` match only ASCII characters.",
      "- New files get mode 0644 and new directories get 0755, regardless of the umask.",
      "- If `dest` could be a directory, a `stat` step checks that. There is no check if `dest` is evidently a file, for example by its extension.",
      "- A command without `chdir` starts in the home directory of the user that runs it.",
      "- In the arguments of `command`, an environment variable is expanded only if the task itself names it, in upper case.",
      "- A package step updates the package lists before an installation if they are older than `cache_valid_time`, which defaults to one hour.",
      "- A step fails where Ansible would do something unsafe, such as following a link that another user controls, or removing a package that conflicts with a new one.",
    ].join("\n"),
  );
}
