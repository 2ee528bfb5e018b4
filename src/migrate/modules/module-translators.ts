import type { ModuleTranslator } from "./module-translator.ts";

const translators: readonly ModuleTranslator[] = [];

/** The translators of Ansible's modules, by module name without a collection. */
export const moduleTranslators: ReadonlyMap<string, ModuleTranslator> = new Map(
  translators.flatMap((translator) => translator.names.map((name) => [name, translator])),
);
