/**
 * @module The rule `unpinned-package`.
 */

import { asArray } from "../../values/json/json-tree.ts";
import { listWith, optional, text } from "../forms/answers.ts";
import { textOf } from "../input/redact.ts";
import { isSet, isWanted, settingOf } from "./instance.ts";
import { exampleStep, type ShippedRule } from "./rule.ts";

export const unpinnedPackage: ShippedRule = {
  id: "unpinned-package",
  description: "A package has no version",
  severity: "error",
  help:
    "Without a `version`, hosts that are set up on different days get different ones. The rule is only about the packages that the " +
    '`analyzer` block asks for: `pinned_packages = ["nginx", "postgresql-*"]`, where a final `*` stands for any ending.',
  settings: { pinned_packages: optional(listWith(text)) },
  example: {
    wrong: exampleStep("nginx", "package", { name: '"nginx"' }),
    right: exampleStep("nginx", "package", { name: '"nginx"', version: '"1.22.*"' }),
  },
  *analyzeResource(resource, settings) {
    if (
      !isWanted(resource, "package") ||
      (isSet(resource, "version") && settingOf(resource, "version") !== "*")
    )
      return;
    const patterns = asArray(settings.pinned_packages).map(String);
    const setting = isSet(resource, "name") ? "name" : "names";
    const names = [resource.change.after?.[setting]].flat().flatMap((name) => textOf(name) ?? []);
    const unpinned = names.filter((name) =>
      patterns.some((pattern) =>
        pattern.endsWith("*") ? name.startsWith(pattern.slice(0, -1)) : name.split(":")[0] === pattern,
      ),
    );
    const advice = setting === "name" ? "Set version." : "Give each a step with name and version.";
    if (unpinned.length > 0)
      yield {
        path: [setting],
        message: `pinned_packages asks for a version of ${unpinned.join(", ")}. ${advice}`,
      };
  },
};
