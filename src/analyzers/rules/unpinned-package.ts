/**
 * @module The `unpinned-package` rule reports steps that install a package without specifying its version. It checks
 * only the packages listed in the `pinned_packages` setting.
 */

import { optional } from "valibot";
import { asArray } from "../../values/json/json-tree.ts";
import { asPlainString } from "../input/redact.ts";
import { nonEmptyStrings } from "../loaders/validation.ts";
import { getStringSetting, isPresentResource, isSet } from "./instance-helpers.ts";
import { type BuiltInRule, exampleStep } from "./rule.ts";

export const unpinnedPackage: BuiltInRule = {
  id: "unpinned-package",
  description: "Package version is not pinned",
  severity: "error",
  help:
    "Without a `version`, hosts that are set up at different times may install different versions of a package. The rule checks only the packages that are listed in the " +
    '`analyzer` block: `pinned_packages = ["nginx", "postgresql-*"]`. A trailing `*` matches any suffix. A step with `state = "latest"` counts as unpinned. The rule does not check `package_upgrade` steps, which skip the packages that their own circuit pins. Set `hold = true` to protect a version from all other upgrades.',
  settings: () => ({ pinned_packages: optional(nonEmptyStrings) }),
  example: {
    wrong: exampleStep("nginx", "package", { name: '"nginx"' }),
    right: exampleStep("nginx", "package", { name: '"nginx"', version: '"1.22.*"' }),
  },
  *analyzeResource(resource, settings) {
    if (
      !isPresentResource(resource, "package") ||
      (isSet(resource, "version") && getStringSetting(resource, "version") !== "*")
    )
      return;
    const patterns = asArray(settings.pinned_packages).map(String);
    const setting = isSet(resource, "name") ? "name" : "names";
    const names = [resource.change.after?.[setting]].flat().flatMap((name) => asPlainString(name) ?? []);
    const unpinned = names.filter((name) =>
      patterns.some((pattern) =>
        pattern.endsWith("*") ? name.startsWith(pattern.slice(0, -1)) : name.split(":")[0] === pattern,
      ),
    );
    const advice =
      setting === "name"
        ? `Set "version"${getStringSetting(resource, "state") === "latest" ? ', and remove state = "latest"' : ""}.`
        : 'List them in the "versions" map of a package step.';
    if (unpinned.length > 0)
      yield {
        path: [setting],
        message: `pinned_packages requires a version for ${unpinned.join(", ")}. ${advice}`,
      };
  },
};
