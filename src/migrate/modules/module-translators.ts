import { toExpr } from "../expression/expr.ts";
import { accountTranslators } from "./accounts.ts";
import { checkSettings } from "./check-settings.ts";
import { commandTranslators } from "./commands.ts";
import { containerTranslators } from "./containers.ts";
import { copyTranslators } from "./copies.ts";
import { cronTranslators } from "./cron.ts";
import { databaseTranslators } from "./databases.ts";
import { downloadTranslators } from "./downloads.ts";
import { editTranslators } from "./edits.ts";
import { fileTranslators } from "./files.ts";
import { firewallTranslators } from "./firewall.ts";
import type { ModuleTranslator } from "./module-translator.ts";
import { packageTranslators } from "./packages.ts";
import { readTranslators } from "./reads.ts";
import { repositoryTranslators } from "./repositories.ts";
import { serviceTranslators } from "./services.ts";
import { systemTranslators } from "./system.ts";

const withCheckedSettings = (translator: ModuleTranslator): ModuleTranslator => ({
  ...translator,
  translate(task) {
    const drafts = translator.translate(task).map((draft) => {
      const settings = { ...draft.settings };
      for (const name of ["path", "cwd"]) settings[name] &&= task.expandHome(toExpr(settings[name]));
      return { ...draft, settings };
    });
    for (const draft of drafts) checkSettings(task, draft);
    return drafts;
  },
});

const translators = [
  accountTranslators,
  commandTranslators,
  containerTranslators,
  cronTranslators,
  databaseTranslators,
  downloadTranslators,
  editTranslators,
  copyTranslators,
  fileTranslators,
  firewallTranslators,
  packageTranslators,
  readTranslators,
  repositoryTranslators,
  serviceTranslators,
  systemTranslators,
]
  .flat()
  .map(withCheckedSettings);

/** The translators of Ansible's modules, by module name without a collection. */
export const moduleTranslators: ReadonlyMap<string, ModuleTranslator> = new Map(
  translators.flatMap((translator) => translator.names.map((name) => [name, translator])),
);
